namespace Gateway.Telemetry.Audit;

/// <summary>
/// A Bloom filter over the records of one block, so that a search reads few blocks. Each directory of a path is in it with the verb, and
/// with the verb and the user. Separate keys would filter too little: most blocks have some removal, and something in a busy directory.
/// </summary>
internal static class BlockFilter
{
    public const int Bytes = 16 << 10;

    private const int Probes = 6;
    private const ulong FnvBasis = 0xCBF29CE484222325;
    private const ulong FnvPrime = 0x100000001B3;

    public static void Add(Span<byte> filter, AuditRecord record)
    {
        var verb = Hash(FnvBasis, record.Did);
        Set(filter, Hash(~verb, record.Volume));
        foreach (var start in (ReadOnlySpan<ulong>)[verb, Hash(verb, record.User)])
        {
            AddPath(filter, start, record.Path);
            if (record.To is not null) AddPath(filter, start, record.To);
        }
    }

    /// <summary>False if no record of the block matches.</summary>
    public static bool MayMatch(ReadOnlySpan<byte> filter, AuditQuery query)
    {
        foreach (var did in query.Did.Length == 0 ? AuditRecord.Verbs : [query.Did])
        {
            var verb = Hash(FnvBasis, did);
            var hasVolume = query.Volume.Length == 0 || Has(filter, Hash(~verb, query.Volume));
            if (hasVolume && Has(filter, Hash(Hash(verb, query.User), query.Path))) return true;
        }

        return false;
    }

    private static void AddPath(Span<byte> filter, ulong hash, ReadOnlySpan<char> path)
    {
        foreach (var letter in path)
        {
            if (letter == '/') Set(filter, hash);
            hash = Hash(hash, [letter]);
        }

        Set(filter, hash);
    }

    // FNV-1a, because it can be continued from each directory of a path. The case of characters beyond 16 bits is in their low surrogate.
    private static ulong Hash(ulong hash, ReadOnlySpan<char> text)
    {
        foreach (var letter in text)
            hash = unchecked((hash ^ (char.IsLowSurrogate(letter) ? 0u : char.ToUpperInvariant(letter))) * FnvPrime);
        return hash;
    }

    private static int NextBit(ref ulong hash)
    {
        hash = unchecked((hash ^ (hash >> 31)) * 0x9E3779B97F4A7C15);
        return (int)(hash >> 40) & (Bytes * 8 - 1);
    }

    private static void Set(Span<byte> filter, ulong hash)
    {
        for (var probe = 0; probe < Probes; probe++)
        {
            var bit = NextBit(ref hash);
            filter[bit >> 3] |= (byte)(1 << (bit & 7));
        }
    }

    private static bool Has(ReadOnlySpan<byte> filter, ulong hash)
    {
        for (var probe = 0; probe < Probes; probe++)
        {
            var bit = NextBit(ref hash);
            if ((filter[bit >> 3] & (1 << (bit & 7))) == 0) return false;
        }

        return true;
    }
}
