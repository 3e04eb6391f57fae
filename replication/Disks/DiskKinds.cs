using System.Text;
using System.Text.Json.Serialization;

namespace Gateway.Replication.Disks;

[JsonConverter(typeof(JsonStringEnumConverter<DiskKind>))]
public enum DiskKind : byte
{
    Unknown = 0,
    Ssd = 1,
    Hdd = 2,
}

/// <summary>Tells SSDs from spinning disks: by a file in the directory of a node, or else by what the kernel says.</summary>
public static class DiskKinds
{
    private const string FileName = "disk-kind";
    private const int FileBytesMax = 64;

    /// <summary>Null for an unknown kind.</summary>
    public static string? NameOf(DiskKind kind) => kind == DiskKind.Unknown ? null : kind.ToString().ToLowerInvariant();

    public static DiskKind? Parse(string? name) => name switch { "ssd" => DiskKind.Ssd, "hdd" => DiskKind.Hdd, _ => null };

    public static DiskKind Find(string directory) => Watch(directory)();

    /// <summary>
    /// Returns a function that finds the present kind. A disk that fails keeps its last one. Otherwise the SSD beside it would leave the
    /// fast tier, and the rebuild would take the space of the journal.
    /// </summary>
    public static Func<DiskKind> Watch(string directory)
    {
        var detected = Detect(directory);
        var last = detected;
        return () =>
        {
            try
            {
                return last = ReadOverride(directory) ?? detected;
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                return last;
            }
        };
    }

    public static DiskKind Detect(string directory) =>
        BlockDevices.Examine(directory, IsSolid) switch { true => DiskKind.Ssd, false => DiskKind.Hdd, null => DiskKind.Unknown };

    /// <param name="kind">Null to detect it again.</param>
    /// <exception cref="IOException">The directory is missing, or its disk fails.</exception>
    public static void Override(string directory, DiskKind? kind)
    {
        using var file = new FileStream(Path.Combine(directory, FileName), FileMode.Create, FileAccess.Write, FileShare.Read);
        file.Write(Encoding.ASCII.GetBytes($"{NameOf(kind ?? DiskKind.Unknown) ?? "auto"}\n"));
        file.Flush(flushToDisk: true);
    }

    internal static bool? IsSolid(string mounts, string path, string sysfs) =>
        BlockDevices.AreAll(BlockDevices.Of(mounts, path, sysfs), IsSolid);

    // File.Exists would save the exception, but it is also false on a disk that fails.
    private static DiskKind? ReadOverride(string directory)
    {
        try
        {
            using var file = File.OpenText(Path.Combine(directory, FileName));
            return file.BaseStream.Length > FileBytesMax ? null : Parse(file.ReadToEnd().Trim().ToLowerInvariant());
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    // Whatever is behind them, virtio disks claim to spin, and loop devices without a block device claim not to.
    private static bool? IsSolid(string device) => BlockDevices.Below(device) is [_, ..] lower
        ? BlockDevices.AreAll(lower, IsSolid)
        : BlockDevices.Read($"{device}/queue/rotational") switch
        {
            "0" when !BlockDevices.IsLoop(device) => true,
            "1" when !Path.GetFileName(device).StartsWith("vd", StringComparison.Ordinal) => false,
            _ => null,
        };
}
