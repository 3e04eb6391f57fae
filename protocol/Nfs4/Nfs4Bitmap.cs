using Gateway.Protocol.Wire;

namespace Gateway.Protocol.Nfs4;

/// <summary>bitmap4, RFC 8881 §3.3.7: a set of attributes.</summary>
public readonly record struct Nfs4Bitmap(UInt128 Bits)
{
    private const int Words = 4;

    /// <summary>Longer ones name nothing that any version has.</summary>
    private const int ReadWordsMax = 1024;

    /// <summary>No attribute has this number. It stands for all higher ones that were read.</summary>
    private static readonly UInt128 Higher = UInt128.One << 127;

    public bool IsEmpty => Bits == 0;

    public static Nfs4Bitmap Of(params ReadOnlySpan<Nfs4Attr> attributes)
    {
        var bits = UInt128.Zero;
        foreach (var attribute in attributes) bits |= UInt128.One << (int)attribute;
        return new(bits);
    }

    public static Nfs4Bitmap Read(ref XdrInput input)
    {
        var (bits, words) = (UInt128.Zero, (int)input.ReadUpTo(ReadWordsMax));
        for (var at = 0; at < words; at++)
        {
            var word = input.ReadUInt32();
            if (word != 0) bits |= at < Words ? (UInt128)word << (32 * at) : Higher;
        }

        return new(bits);
    }

    public bool Has(Nfs4Attr attribute) => (Bits >> (int)attribute & 1) != 0;

    public bool Overlaps(Nfs4Bitmap other) => (Bits & other.Bits) != 0;

    public Nfs4Bitmap Union(Nfs4Bitmap other) => new(Bits | other.Bits);

    public Nfs4Bitmap Intersect(Nfs4Bitmap other) => new(Bits & other.Bits);

    public Nfs4Bitmap Except(Nfs4Bitmap other) => new(Bits & ~other.Bits);

    /// <summary>In ascending order, which is that of their values on the wire.</summary>
    public Enumerator GetEnumerator() => new(Bits);

    public void Write(XdrWriter writer)
    {
        var words = (128 - (int)UInt128.LeadingZeroCount(Bits) + 31) / 32;
        writer.WriteInt32(words);
        for (var at = 0; at < words; at++) writer.WriteUInt32((uint)(Bits >> (32 * at) & uint.MaxValue));
    }

    public struct Enumerator(UInt128 bits)
    {
        private UInt128 _left = bits;

        public Nfs4Attr Current { get; private set; }

        public bool MoveNext()
        {
            if (_left == 0) return false;
            Current = (Nfs4Attr)(uint)UInt128.TrailingZeroCount(_left);
            _left &= _left - 1;
            return true;
        }
    }
}
