using System.Buffers.Binary;
using System.IO.Compression;
using Gateway.Replication.Checksums;

namespace Gateway.Telemetry.Audit;

/// <summary>
/// One file of the trail and its index (docs/operate/audit.md). Each block of records is a gzip member, so zcat reads the file.
/// </summary>
/// <remarks>One thread appends. Any may read meanwhile.</remarks>
internal sealed class AuditFile(string path)
{
    public const string Ending = ".jsonl.gz";

    private const int HeadBytes = 4 + 5 * 8;
    private const int EntryBytes = HeadBytes + BlockFilter.Bytes;

    private readonly string _index = path[..^Ending.Length] + ".index";

    public string Path => path;

    public long Bytes => LengthOf(path) + LengthOf(_index);

    /// <summary>The content is durable before its index entry. Both overwrite what an interrupted append left.</summary>
    public void Append(Stream lines, IReadOnlyList<AuditRecord> records)
    {
        var last = Blocks(null).FirstOrDefault();
        using var content = new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
        content.SetLength(content.Position = last?.End ?? 0);
        using (var packed = new GZipStream(content, new ZLibCompressionOptions { CompressionLevel = 2 }, leaveOpen: true))
            lines.CopyTo(packed);
        content.Flush(flushToDisk: true);

        var entry = new byte[EntryBytes];
        long[] head = [last?.End ?? 0, content.Length, records[^1].Number, records.Min(Ticks), records.Max(Ticks)];
        foreach (var (at, value) in head.Index()) BinaryPrimitives.WriteInt64LittleEndian(entry.AsSpan(4 + 8 * at), value);
        foreach (var record in records) BlockFilter.Add(entry.AsSpan(HeadBytes), record);
        BinaryPrimitives.WriteUInt32LittleEndian(entry, Crc32C.Compute(entry.AsSpan(4)));

        using var index = File.OpenHandle(_index, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
        RandomAccess.Write(index, entry, last is null ? 0 : last.EntryAt + EntryBytes);
        RandomAccess.FlushToDisk(index);

        static long Ticks(AuditRecord record) => record.Time.Ticks;
    }

    /// <summary>The blocks that may match, or all. The newest is first.</summary>
    public IEnumerable<AuditBlock> Blocks(AuditQuery? query)
    {
        using var index = TryOpen(_index);
        if (index is null) yield break;

        var entry = new byte[EntryBytes];
        for (var at = (index.Length / EntryBytes - 1) * EntryBytes; at >= 0; at -= EntryBytes)
        {
            index.Position = at;
            index.ReadExactly(entry);
            if (query is not null && (Field(4) < query.Since.Ticks || Field(3) >= query.Before.Ticks)) continue;
            if (query is not null && !BlockFilter.MayMatch(entry.AsSpan(HeadBytes), query)) continue;
            if (BinaryPrimitives.ReadUInt32LittleEndian(entry) == Crc32C.Compute(entry.AsSpan(4)))
                yield return new AuditBlock(this, at, Field(0), Field(1), Field(2), new DateTime(Field(4), DateTimeKind.Utc));
        }

        long Field(int number) => BinaryPrimitives.ReadInt64LittleEndian(entry.AsSpan(4 + 8 * number));
    }

    /// <summary>Writes the lines of a block, or nothing if the file has been deleted.</summary>
    /// <exception cref="InvalidDataException">The block is damaged.</exception>
    public void Unpack(AuditBlock block, Stream lines)
    {
        using var content = TryOpen(path);
        if (content is null) return;

        var packed = new byte[block.End - block.Start];
        content.Position = block.Start;
        content.ReadExactly(packed);
        using var unpacked = new GZipStream(new MemoryStream(packed), CompressionMode.Decompress);
        unpacked.CopyTo(lines);
    }

    public void Delete()
    {
        File.Delete(_index);
        File.Delete(path);
    }

    private static long LengthOf(string file) => new FileInfo(file) is { Exists: true } found ? found.Length : 0;

    // The oldest file may be deleted during a search.
    private static FileStream? TryOpen(string file)
    {
        try
        {
            return new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }
}

/// <summary>Where a block is in its index and in its file.</summary>
internal sealed record AuditBlock(AuditFile File, long EntryAt, long Start, long End, long LastNumber, DateTime LastTime);
