using System.Globalization;
using System.Text;
using Gateway.Replication.Disks;

namespace Gateway.Replication.Nodes;

/// <summary>
/// Records on the device itself when writes or flushes failed. After two failures within a day the device counts as failed
/// (quorum-protocol.md §9.4), until an administrator replaces or examines it and deletes the file.
/// </summary>
/// <remarks>A broken device may not accept even this record. It then fails again at the next start.</remarks>
internal static class DeviceFailures
{
    public const string FileName = "device-failures";

    /// <summary>Failures that are further apart count as two accidents and not as a broken device.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromHours(24);

    private const string PartialName = "device-failures.new";
    private const int BytesMax = 4096;

    public static bool IsFailed(IDisk disk) => Read(disk) is [var first, var second] && second - first <= Window;

    /// <summary>If the disk has failed, marks it as suspect, and records the time unless it was only full.</summary>
    public static void TryNote(IDisk disk, Exception failure, TimeProvider time)
    {
        if (failure is not DiskException { Fault: not DiskFault.TooManyFiles and var fault }) return;
        SuspectMark.TrySet(disk);
        if (fault == DiskFault.Failed) TryNote(disk, time.GetUtcNow());
    }

    // Records nothing more on a device that counts as failed.
    private static void TryNote(IDisk disk, DateTimeOffset now)
    {
        try
        {
            if (IsFailed(disk)) return;
            DateTimeOffset[] times = Read(disk) is [.., var last] ? [last, now] : [now];
            var lines = string.Concat(times.Select(time => time.ToString("O", CultureInfo.InvariantCulture) + "\n"));
            if (disk.Exists(PartialName)) disk.Delete(PartialName);
            using (var partial = disk.Create(PartialName))
            {
                partial.Write(0, Encoding.ASCII.GetBytes(lines));
                partial.Sync();
            }

            disk.Rename(PartialName, FileName);
            disk.SyncDirectory();
        }
        catch (DiskException)
        {
            // The device does not accept the record: see the remarks of the class.
        }
    }

    // At most two times, in ascending order. None if the file does not exist or has other content.
    private static DateTimeOffset[] Read(IDisk disk)
    {
        if (!disk.Exists(FileName)) return [];
        using var file = disk.Open(FileName);
        var bytes = new byte[Math.Min(file.Length, BytesMax)];
        var count = file.Read(0, bytes);
        var times = new List<DateTimeOffset>();
        foreach (var line in Encoding.ASCII.GetString(bytes, 0, count).Split('\n'))
        {
            if (DateTimeOffset.TryParseExact(
                line, "O", CultureInfo.InvariantCulture, DateTimeStyles.RoundtripKind, out var time))
            {
                times.Add(time);
            }
        }

        return times.Count > 2 ? [.. times[^2..]] : [.. times];
    }
}
