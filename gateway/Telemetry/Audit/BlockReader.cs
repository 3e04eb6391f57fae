using System.Text;

namespace Gateway.Telemetry.Audit;

/// <summary>Reads the records of blocks. Parsing would take most of a search, so it skips lines that cannot match.</summary>
internal sealed class BlockReader(AuditQuery query) : IDisposable
{
    private readonly MemoryStream _lines = new();
    private readonly byte[] _verb = Encoding.UTF8.GetBytes($"\"did\":\"{query.Did}");

    private readonly byte[] _path = Encoding.ASCII.GetBytes(Unescaped(query.Path));
    private readonly string _part = Unescaped(query.Find);

    /// <summary>The matching records. A corrupt block yields one record that reports it, and does not prevent reading the others.</summary>
    public List<AuditRecord> Read(AuditBlock block)
    {
        try
        {
            return Parse(block).FindAll(query.Matches);
        }
        catch (Exception error) when (error is InvalidDataException or EndOfStreamException)
        {
            var detail = $"a block of {Path.GetFileName(block.File.Path)} is damaged";
            var loss = new AuditRecord(block.LastNumber, block.LastTime, "-", "", "", "", "lose", "failed", Detail: detail);
            return loss.Time < query.Before ? [loss] : [];
        }
    }

    public void Dispose() => _lines.Dispose();

    /// <summary>The text up to the first character that a line may have escaped.</summary>
    private static string Unescaped(string text) =>
        string.Concat(text.TakeWhile(letter => char.IsAsciiLetterOrDigit(letter) || "/.-_ ".Contains(letter)));

    private List<AuditRecord> Parse(AuditBlock block)
    {
        _lines.SetLength(0);
        block.File.Unpack(block, _lines);
        ReadOnlySpan<byte> lines = _lines.GetBuffer().AsSpan(0, (int)_lines.Length);
        var records = new List<AuditRecord>();
        foreach (var range in lines.Split((byte)'\n'))
        {
            var line = lines[range];
            if (line.IndexOf(_verb) < 0 || !(_path.Length == 0 || MayCover(line, "\"path\":\""u8) || MayCover(line, "\"to\":\""u8)))
                continue;

            var text = Encoding.UTF8.GetString(line);
            if (!text.Contains(_part, StringComparison.OrdinalIgnoreCase)) continue;

            records.Add(AuditLines.TryParse(text) ?? throw new InvalidDataException("A line is not a valid record."));
        }

        return records;
    }

    private bool MayCover(ReadOnlySpan<byte> line, ReadOnlySpan<byte> field)
    {
        var value = line.IndexOf(field) is >= 0 and var at ? line[(at + field.Length)..] : default;
        return value.Length > _path.Length && Ascii.EqualsIgnoreCase(value[.._path.Length], _path)
            && (_path.Length < query.Path.Length || value[_path.Length] is (byte)'/' or (byte)'"');
    }
}
