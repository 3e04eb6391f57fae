using System.Buffers;

namespace Gateway.Replication.Rows.Buffers;

/// <summary>Changes of the rows and of their old values that are not in the file yet.</summary>
/// <remarks>The writer of the rows changes it. Others read a <see cref="BufferVersion"/>, while they hold a reference.</remarks>
internal sealed class RowBuffer
{
    private const int FilterBytes = 128 << 10;

    /// <summary>Behind every key.</summary>
    private static readonly byte[] End = [.. Enumerable.Repeat((byte)0xFF, RowLimits.KeyBytesMax + 1)];

    private readonly BufferMemory _memory = new();

    /// <summary>A bit for the hash of each key that was changed. Most reads are of other keys, and need no search here.</summary>
    private readonly byte[] _filter = ArrayPool<byte>.Shared.Rent(FilterBytes);
    private ChangedTables _staged;
    private ChangedTables _published;
    private int _references = 1;

    public RowBuffer()
    {
        Array.Clear(_filter);
        Trees = new BufferTrees(_memory);
    }

    public BufferTrees Trees { get; }

    public long Bytes => _memory.Bytes;

    /// <summary>About the number of different rows that were changed. Each may cost the flush a page.</summary>
    public int Rows { get; private set; }

    /// <summary>The keys and values of all changes, which a start after a crash would replay.</summary>
    public long ChangedBytes { get; private set; }

    /// <inheritdoc cref="Find"/>
    public bool? FindStaged(int table, ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value) => Find(_staged[table], key, out value);

    /// <summary>Whether a row exists; null if the rows below decide that.</summary>
    public bool? Find(TableChanges table, ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        value = default;
        var mayBeChanged = (FilterByteOf(key, out var bit) & bit) != 0;
        if (mayBeChanged && Trees.Find(table.Puts, key) is > 0 and var node)
        {
            value = Trees.ValueOf(node);
            return true;
        }

        return table.IsCleared || (mayBeChanged && IsInGap(table, key)) ? false : null;
    }

    public void Put(int table, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        Note(table, key, value.Length);
        _staged[table].Puts = Trees.Put(_staged[table].Puts, key, value);
    }

    /// <param name="below">Walks the rows below this buffer.</param>
    public void Delete(int table, ReadOnlySpan<byte> key, IRowCursor below)
    {
        Note(table, key, valueBytes: 0);
        ref var changes = ref _staged[table];
        changes.Puts = Trees.Remove(changes.Puts, key);
        if (changes.IsCleared || IsInGap(changes, key) || !below.Seek(key) || !below.Key.SequenceEqual(key)) return;

        // Gaps that touch become one.
        var end = below.MoveNext() ? below.Key : End;
        var (before, behind) = (Trees.Find(changes.Gaps, key), Trees.Seek(changes.Gaps, end, greater: true));
        if (behind != 0 && Trees.ValueOf(behind).SequenceEqual(end)) end = Trees.KeyOf(behind);
        changes.Gaps = Trees.Put(Trees.Remove(changes.Gaps, key), end, before == 0 ? key : Trees.ValueOf(before));
    }

    public void Clear(int table) => _staged[table] = new TableChanges(0, 0, IsCleared: true);

    public BufferVersion Publish(in LmdbMeta meta)
    {
        Trees.Seal();
        return new BufferVersion(this, _published = _staged, meta);
    }

    /// <summary>Forgets the changes since <see cref="Publish"/>.</summary>
    public void Rewind() => _staged = _published;

    public void Hold() => Interlocked.Increment(ref _references);

    public void Release()
    {
        if (Interlocked.Decrement(ref _references) > 0) return;
        _memory.Free();
        ArrayPool<byte>.Shared.Return(_filter);
    }

    private bool IsInGap(TableChanges table, ReadOnlySpan<byte> key) =>
        Trees.Seek(table.Gaps, key, greater: true) is > 0 and var gap && Trees.ValueOf(gap).SequenceCompareTo(key) <= 0;

    private void Note(int table, ReadOnlySpan<byte> key, int valueBytes)
    {
        ref var bits = ref FilterByteOf(key, out var bit);
        if ((bits & bit) == 0 && table == LmdbEnvironment.RowsTable) Rows++;
        if (table == LmdbEnvironment.RowsTable) ChangedBytes += key.Length + valueBytes;
        bits |= bit;
    }

    private ref byte FilterByteOf(ReadOnlySpan<byte> key, out byte bit)
    {
        var hash = RowHash.OfKey(key);
        bit = (byte)(1 << (int)(hash % 8));
        return ref _filter[hash / 8 % FilterBytes];
    }
}
