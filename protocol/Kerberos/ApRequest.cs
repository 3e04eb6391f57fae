using System.Formats.Asn1;
using System.Numerics;
using System.Text;
using Gateway.Protocol.Spnego;

namespace Gateway.Protocol.Kerberos;

/// <summary>What a client's first token says in clear (RFC 4121 4.1; RFC 4120 5.5.1). None of it is authenticated.</summary>
/// <param name="Service">Whom the ticket is for, such as <c>cifs/files.corp.test</c>.</param>
/// <param name="KeyVersion">0 if the ticket names none.</param>
/// <param name="Authenticator">Encrypted. It is new for each logon.</param>
public sealed record ApRequest(string Realm, string Service, int KeyType, uint KeyVersion, ReadOnlyMemory<byte> Authenticator)
{
    /// <summary>The largest MaxTokenSize of Windows.</summary>
    public const int BytesMax = 65535;

    private static readonly Asn1Tag Text = new(UniversalTagNumber.GeneralString);

    public static ApRequest? TryParse(ReadOnlySpan<byte> token)
    {
        if (token.Length > BytesMax || !new DerReader(token).TryRead(Application(0), out var framed)
            || !new DerReader(framed).TryRead(Asn1Tag.ObjectIdentifier, out var mechanism, out var whole)
            || !mechanism.SequenceEqual(SpnegoMechanisms.Kerberos) || framed[whole.Length..] is not [1, 0, .. var message])
        {
            return null;
        }

        var request = Inside(Inside(message, Application(14)), Asn1Tag.Sequence);
        var ticket = Inside(Field(request, 3, Application(1)), Asn1Tag.Sequence);
        var encrypted = Field(ticket, 3, Asn1Tag.Sequence);
        var authenticator = Field(Field(request, 4, Asn1Tag.Sequence), 2, Asn1Tag.PrimitiveOctetString);
        if (encrypted.IsEmpty || authenticator.IsEmpty) return null;

        var parts = new List<string>();
        for (var names = new DerReader(Field(Field(ticket, 2, Asn1Tag.Sequence), 1, Asn1Tag.Sequence)); names.TryRead(Text, out var part);)
            parts.Add(Encoding.UTF8.GetString(part));
        return new ApRequest(
            Encoding.UTF8.GetString(Field(ticket, 1, Text)), string.Join('/', parts), int.CreateSaturating(Number(encrypted, 0)),
            uint.CreateTruncating(Number(encrypted, 1)), authenticator.ToArray());
    }

    private static Asn1Tag Application(int number) => new(TagClass.Application, number, isConstructed: true);

    private static ReadOnlySpan<byte> Inside(ReadOnlySpan<byte> element, Asn1Tag tag) =>
        new DerReader(element).TryRead(tag, out var content) ? content : default;

    // Empty if the field is missing.
    private static ReadOnlySpan<byte> Field(ReadOnlySpan<byte> sequence, int number, Asn1Tag tag)
    {
        var reader = new DerReader(sequence);
        for (var earlier = 0; earlier < number; earlier++) reader.TryRead(DerReader.Field(earlier), out _);
        return reader.TryReadField(number, tag, out var content, out _) ? content : default;
    }

    private static BigInteger Number(ReadOnlySpan<byte> sequence, int number) =>
        new(Field(sequence, number, Asn1Tag.Integer), isBigEndian: true);
}
