using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Gateway.Replication.Checksums;
using Gateway.Replication.Disks;

namespace Gateway.Replication.Control;

/// <summary>
/// The values of the embedded control plane: a human-readable JSON file, replaced as a whole (written beside,
/// flushed, renamed, directory flushed). A checksum finds damage, and a copy corrects a flipped bit.
/// </summary>
internal sealed class ControlFile(IDisk disk)
{
    private const string FileName = "control.json";
    private const string TemporaryName = "control.json.new";
    private const string CopyName = "control.json.copy";
    private const int FormatVersion = 1;
    private const int FileBytesMax = 4 << 20;

    private static readonly JsonSerializerOptions Readable = new() { WriteIndented = true };

    /// <summary>The values, and the highest version that any had; nothing when there is no file.</summary>
    /// <exception cref="ControlPlaneException">The file is not one of ours.</exception>
    public (SortedDictionary<string, ControlValue> Values, long Version) Load()
    {
        var values = new SortedDictionary<string, ControlValue>(StringComparer.Ordinal);
        if (!disk.List().Contains(FileName)) return (values, 0);

        try
        {
            var text = Encoding.UTF8.GetString(ReadCorrected());
            var root = JsonChecksum.IsIntact(text) ? JsonNode.Parse(text)! : throw new FormatException("The checksum does not match.");
            if ((int?)root["format"] != FormatVersion) throw new ControlPlaneException($"{FileName} has an unknown format.");
            foreach (var (key, value) in root["values"]!.AsObject())
            {
                values[key] = new ControlValue((long)value!["version"]!, value["value"]!.ToJsonString(Readable));
            }

            // Older files have no overall version, only one for each value.
            var version = (long?)root["version"] ?? values.Values.Select(value => value.Version).DefaultIfEmpty().Max();
            return (values, version);
        }
        catch (Exception error) when (error is JsonException or NullReferenceException or InvalidOperationException
            or FormatException)
        {
            throw new ControlPlaneException($"{FileName} is not a valid control record.", error);
        }
    }

    /// <summary>Replaces the file; durable when it returns.</summary>
    /// <exception cref="ControlPlaneException">Whether it is on the disk is unknown: only a new start can tell.</exception>
    public void Store(IReadOnlyDictionary<string, ControlValue> values, long version)
    {
        try
        {
            Write(Format(values, version));
        }
        catch (DiskException error)
        {
            throw new ControlPlaneException("The control record could not be written.", error);
        }
    }

    // The copy may be older, or torn. Two versions differ all over their checksums, so one that differs in a single byte is the same.
    private byte[] ReadCorrected()
    {
        var bytes = ReadAll(FileName);
        if (JsonChecksum.Matches(Encoding.UTF8.GetString(bytes))) return bytes;

        var copy = disk.List().Contains(CopyName) ? ReadAll(CopyName) : [];
        var isSame = copy.Length == bytes.Length && copy.Where((value, at) => value != bytes[at]).Count() == 1;
        return isSame && JsonChecksum.Matches(Encoding.UTF8.GetString(copy)) ? copy : bytes;
    }

    private byte[] ReadAll(string name)
    {
        using var file = disk.Open(name);
        if (file.Length > FileBytesMax) throw new ControlPlaneException($"{name} is too large.");
        var bytes = new byte[file.Length];
        return file.Read(0, bytes) == bytes.Length ? bytes : throw new ControlPlaneException($"{name} is truncated.");
    }

    private static byte[] Format(IReadOnlyDictionary<string, ControlValue> values, long version)
    {
        var nodes = new JsonObject();
        foreach (var (key, value) in values)
            nodes[key] = new JsonObject { ["version"] = value.Version, ["value"] = JsonNode.Parse(value.Json) };

        var root = new JsonObject { ["format"] = FormatVersion, ["version"] = version, ["values"] = nodes };
        return Encoding.UTF8.GetBytes(JsonChecksum.Add(root.ToJsonString(Readable) + "\n"));
    }

    private void Write(byte[] json)
    {
        if (disk.List().Contains(TemporaryName)) disk.Delete(TemporaryName);
        using (var file = disk.Create(TemporaryName))
        {
            file.Write(0, json);
            file.Sync();
        }

        disk.Rename(TemporaryName, FileName);
        disk.SyncDirectory();
        try
        {
            if (disk.List().Contains(CopyName)) disk.Delete(CopyName);
            using var copy = disk.Create(CopyName);
            copy.Write(0, json);
        }
        catch (DiskException)
        {
            // The change is durable. Without the copy, damage is still found.
        }
    }
}
