namespace Gateway.Replication.Rows.History;

/// <summary>A set of kinds of rows. The kind of a row is the first byte of its key. 32 bytes, a bit for each kind.</summary>
public sealed class RowKinds
{
    public const int Bytes = 32;

    private readonly bool[] _has = new bool[256];

    private RowKinds()
    {
    }

    public RowKinds(ReadOnlySpan<byte> kinds)
    {
        foreach (var kind in kinds) _has[kind] = true;
    }

    public static RowKinds None { get; } = new();

    public bool Has(byte kind) => _has[kind];

    public void Write(Span<byte> destination)
    {
        destination[..Bytes].Clear();
        for (var kind = 0; kind < _has.Length; kind++)
        {
            if (_has[kind]) destination[kind / 8] |= (byte)(1 << kind % 8);
        }
    }

    public static RowKinds Read(ReadOnlySpan<byte> source)
    {
        var kinds = new RowKinds();
        for (var kind = 0; kind < kinds._has.Length; kind++) kinds._has[kind] = (source[kind / 8] & 1 << kind % 8) != 0;
        return kinds;
    }
}
