using System.Formats.Asn1;

namespace Gateway.Protocol.Spnego;

/// <summary>The tokens that a server writes.</summary>
public static class SpnegoWriter
{
    private const string SpnegoIdentifier = "1.3.6.1.5.5.2";

    /// <summary>What MS-SPNG 2.2.1 puts where a principal once stood; clients ignore it.</summary>
    private static ReadOnlySpan<byte> HintName => "not_defined_in_RFC4178@please_ignore"u8;

    /// <summary>NegTokenInit2 for the NEGOTIATE response.</summary>
    public static byte[] NegotiateHints(params ReadOnlySpan<SpnegoMechanism> offered)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence(new Asn1Tag(TagClass.Application, 0)))
        {
            writer.WriteObjectIdentifier(SpnegoIdentifier);
            using (writer.PushSequence(DerReader.Field(0)))
            using (writer.PushSequence())
            {
                using (writer.PushSequence(DerReader.Field(0)))
                using (writer.PushSequence())
                {
                    foreach (var mechanism in offered) Write(writer, mechanism);
                }

                using (writer.PushSequence(DerReader.Field(3)))
                using (writer.PushSequence())
                using (writer.PushSequence(DerReader.Field(0)))
                    writer.WriteEncodedValue([(byte)UniversalTagNumber.GeneralString, (byte)HintName.Length, .. HintName]);
            }
        }

        return writer.Encode();
    }

    /// <summary>NegTokenResp.</summary>
    /// <param name="chosen">Null except in the first response.</param>
    /// <param name="token">Of the mechanism; empty for none.</param>
    /// <param name="mic">The server's signature of the client's list of mechanisms; empty for none.</param>
    public static byte[] Response(SpnegoState state, SpnegoMechanism? chosen, ReadOnlySpan<byte> token, ReadOnlySpan<byte> mic)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence(DerReader.Field(1)))
        using (writer.PushSequence())
        {
            using (writer.PushSequence(DerReader.Field(0))) writer.WriteEnumeratedValue(state);
            if (chosen is { } mechanism)
            {
                using (writer.PushSequence(DerReader.Field(1))) Write(writer, mechanism);
            }

            if (!token.IsEmpty)
            {
                using (writer.PushSequence(DerReader.Field(2))) writer.WriteOctetString(token);
            }

            if (!mic.IsEmpty)
            {
                using (writer.PushSequence(DerReader.Field(3))) writer.WriteOctetString(mic);
            }
        }

        return writer.Encode();
    }

    private static void Write(AsnWriter writer, SpnegoMechanism mechanism)
    {
        var identifier = SpnegoMechanisms.IdentifierOf(mechanism);
        writer.WriteEncodedValue([(byte)UniversalTagNumber.ObjectIdentifier, (byte)identifier.Length, .. identifier]);
    }
}
