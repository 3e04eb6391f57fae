using System.Formats.Asn1;

namespace Gateway.Protocol.Spnego;

/// <summary>
/// The first token of a logon: the client's mechanisms in order of preference, and usually the first token of its first choice
/// (RFC 4178, 4.2.1; RFC 2743, 3.1). A view of the token.
/// </summary>
public readonly ref struct SpnegoInit
{
    private const int MechanismsMax = 32;

    private static readonly Asn1Tag InitialContextToken = new(TagClass.Application, 0, isConstructed: true);

    /// <summary>The list as it is encoded in the token: what mechListMIC signs.</summary>
    public ReadOnlySpan<byte> MechanismList { get; private init; }

    /// <summary>In the client's order. <see cref="MechanismToken"/> belongs to the first.</summary>
    public IReadOnlyList<SpnegoMechanism> Mechanisms { get; private init; }

    /// <summary>Empty when there is none.</summary>
    public ReadOnlySpan<byte> MechanismToken { get; private init; }

    public static bool TryParse(ReadOnlySpan<byte> token, out SpnegoInit init)
    {
        init = default;
        var outer = new DerReader(token);
        if (!outer.TryRead(InitialContextToken, out var framed) || !outer.AtEnd) return false;

        var frame = new DerReader(framed);
        if (!frame.TryRead(Asn1Tag.ObjectIdentifier, out var identifier) || !identifier.SequenceEqual(SpnegoMechanisms.Spnego)
            || !frame.TryReadField(0, Asn1Tag.Sequence, out var body, out _) || !frame.AtEnd)
        {
            return false;
        }

        var reader = new DerReader(body);
        if (!reader.TryReadField(0, Asn1Tag.Sequence, out var list, out var wholeList)
            || !TryReadMechanisms(list, out var mechanisms))
        {
            return false;
        }

        // reqFlags [1] is ignored. mechListMIC [3] cannot be valid yet, and NegTokenInit2 has its hints there.
        reader.TryReadField(1, Asn1Tag.PrimitiveBitString, out _, out _);
        if (!reader.TryReadField(2, Asn1Tag.PrimitiveOctetString, out var mechanismToken, out _)) mechanismToken = default;
        reader.TryRead(DerReader.Field(3), out _);
        reader.TryRead(DerReader.Field(4), out _);
        if (!reader.AtEnd) return false;

        init = new SpnegoInit
        {
            MechanismList = wholeList,
            Mechanisms = mechanisms,
            MechanismToken = mechanismToken,
        };
        return true;
    }

    private static bool TryReadMechanisms(ReadOnlySpan<byte> list, out List<SpnegoMechanism> mechanisms)
    {
        mechanisms = [];
        var reader = new DerReader(list);
        for (var count = 0; !reader.AtEnd; count++)
        {
            if (count == MechanismsMax || !reader.TryRead(Asn1Tag.ObjectIdentifier, out var identifier)) return false;
            mechanisms.Add(SpnegoMechanisms.Find(identifier));
        }

        return true;
    }
}
