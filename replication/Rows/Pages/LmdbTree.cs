namespace Gateway.Replication.Rows.Pages;

/// <summary>One table of <see cref="LmdbPages"/>.</summary>
internal sealed class LmdbTree
{
    private readonly int _keyBytesMax;

    /// <param name="keyBytesMax">A longer key is behind the last row.</param>
    public LmdbTree(LmdbPages pages, TableRecord record, int keyBytesMax)
    {
        (Pages, Record, _keyBytesMax) = (pages, record, keyBytesMax);
        pages.Require(Depth <= LmdbPath.DepthMax && (Depth == 0) == (record.Root == TableRecord.Empty.Root), "a table has a wrong depth");
    }

    public LmdbPages Pages { get; }

    public TableRecord Record { get; }

    public int Depth => Record.Depth;

    public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        if (!TryGetUnchecked(key, out value)) return false;
        value = Unwrap(key, value);
        return true;
    }

    /// <summary>For what is stored beside the rows. That a key is absent is checked all the same.</summary>
    public bool TryGetUnchecked(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        var path = new LmdbPath(this);
        var exists = path.Seek(key);
        if (!exists && !path.IsAtEnd) TryReadRow(path.Leaf, path.Slot, out _, out _);
        value = exists ? path.Leaf.ValueAt(path.Slot) : default;
        return exists;
    }

    /// <summary>False for what is stored beside the rows.</summary>
    public bool TryReadRow(in LmdbPage leaf, int slot, out ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        leaf.CheckSlot(slot);
        key = leaf.KeyAt(slot);
        var isRow = key.Length <= _keyBytesMax;
        Pages.Require(isRow || LmdbMeta.IsBesideRows(key), "a key is too long");
        value = isRow ? Unwrap(key, leaf.ValueAt(slot)) : default;
        return isRow;
    }

    private ReadOnlySpan<byte> Unwrap(ReadOnlySpan<byte> key, ReadOnlySpan<byte> stored)
    {
        Pages.Require(!Pages.Damage.HasChecksums || LmdbValue.TryUnwrap(key, ref stored), "a row does not match its checksum");
        Pages.Require(stored.Length <= RowLimits.ValueBytesMax, "a value is too long");
        return stored;
    }
}
