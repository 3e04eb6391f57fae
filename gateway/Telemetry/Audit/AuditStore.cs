using System.Globalization;

namespace Gateway.Telemetry.Audit;

/// <summary>The audit trail of one gateway on its disk: the newest records as plain lines, the others in compressed blocks.</summary>
/// <remarks>One thread appends and flushes. Any may read meanwhile, and sees what was flushed.</remarks>
internal sealed class AuditStore : IDisposable
{
    public const int BlockRecords = 2048;

    private const int BlockBytesMax = 1 << 20;
    private const int FilesPerBound = 16;

    private readonly string _directory;
    private readonly long _bytesMax;
    private readonly FileStream _current;
    private readonly MemoryStream _lines = new();
    private readonly List<AuditRecord> _open = [];
    private long _written;
    private long _sealed;
    private volatile Visible _visible;

    /// <param name="bytesMax">The oldest files are deleted to stay below this.</param>
    public AuditStore(string directory, long bytesMax)
    {
        (_directory, _bytesMax) = (directory, bytesMax);
        Directory.CreateDirectory(directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        _sealed = Blocks(null).FirstOrDefault()?.LastNumber ?? 0;
        _current = new FileStream(Path.Combine(directory, "current.jsonl"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.Read, 0);

        // After a crash the plain file may still have the last block.
        _open.AddRange(AuditLines.Read(_current).Where(record => record.Number > _sealed));
        foreach (var record in _open) AuditLines.Write(_lines, record);
        _visible = new Visible(_sealed, [.. _open]);
    }

    /// <summary>For the thread that appends.</summary>
    public long NextNumber => (_open.Count > 0 ? _open[^1].Number : _sealed) + 1;

    /// <summary>The number of the newest record that can be read.</summary>
    public long LastNumber => _visible switch { { Open: [.., var last] } => last.Number, var visible => visible.Sealed };

    /// <exception cref="IOException">The record is not stored.</exception>
    public void Append(AuditRecord record)
    {
        var isNewDay = _open.Count > 0 && _open[0].Time.Date < record.Time.Date;
        if (isNewDay || _open.Count >= BlockRecords || _lines.Length >= BlockBytesMax) Seal();
        _open.Add(record);
        AuditLines.Write(_lines, record);
    }

    /// <summary>Passes the records to the operating system.</summary>
    public void Flush()
    {
        _visible = new Visible(_sealed, [.. _open]);
        _current.Position = _written;
        _current.Write(_lines.GetBuffer().AsSpan((int)_written..(int)_lines.Length));
        if (_written == 0) _current.SetLength(_lines.Length);
        _written = _lines.Length;
    }

    /// <summary>The newest matching records first.</summary>
    public List<AuditRecord> Find(AuditQuery query, CancellationToken cancellation)
    {
        var visible = _visible;
        using var reader = new BlockReader(query);
        var older = Blocks(query).Where(block => block.LastNumber <= visible.Sealed).SelectMany(block =>
        {
            cancellation.ThrowIfCancellationRequested();
            return Enumerable.Reverse(reader.Read(block));
        });
        return [.. Enumerable.Reverse(visible.Open).Where(query.Matches).Concat(older).Take(query.Limit)];
    }

    /// <summary>The records that follow a number, in order and in blocks.</summary>
    public IEnumerable<IReadOnlyList<AuditRecord>> ReadAfter(long number)
    {
        var visible = _visible;
        var blocks = number >= visible.Sealed ? [] : Blocks(null).TakeWhile(block => block.LastNumber > number).Reverse();
        using var reader = new BlockReader(new AuditQuery());
        foreach (var records in blocks.Where(block => block.LastNumber <= visible.Sealed).Select(reader.Read).Append([.. visible.Open]))
        {
            if (records.FindAll(record => record.Number > number) is [_, ..] later) yield return later;
        }
    }

    public void Dispose()
    {
        _current.Dispose();
        _lines.Dispose();
    }

    private IEnumerable<AuditFile> NewestFiles() =>
        Directory.GetFiles(_directory, "*" + AuditFile.Ending).OrderDescending(StringComparer.Ordinal).Select(path => new AuditFile(path));

    private IEnumerable<AuditBlock> Blocks(AuditQuery? query) => NewestFiles().SelectMany(file => file.Blocks(query));

    private void Seal()
    {
        var day = _open[0].Time.ToString("-yyyy-MM-dd", CultureInfo.InvariantCulture) + AuditFile.Ending;
        var file = NewestFiles().FirstOrDefault();
        if (file is null || !file.Path.EndsWith(day, StringComparison.Ordinal) || file.Bytes >= _bytesMax / FilesPerBound)
        {
            MakeRoomForFile();
            file = new AuditFile(Path.Combine(_directory, _open[0].Number.ToString("D15", CultureInfo.InvariantCulture) + day));
        }

        file.Append(new MemoryStream(_lines.GetBuffer(), 0, (int)_lines.Length), _open);
        (_sealed, _written) = (_open[^1].Number, 0);
        _open.Clear();
        _lines.SetLength(0);
    }

    private void MakeRoomForFile()
    {
        var space = _bytesMax - _bytesMax / FilesPerBound - BlockBytesMax;
        foreach (var file in NewestFiles())
        {
            space -= file.Bytes;
            if (space < 0) file.Delete();
        }
    }

    private sealed record Visible(long Sealed, AuditRecord[] Open);
}
