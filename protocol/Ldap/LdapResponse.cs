using System.Formats.Asn1;
using System.Text;

namespace Gateway.Protocol.Ldap;

/// <summary>Some result codes of RFC 4511 4.1.9.</summary>
public enum LdapCode
{
    Success = 0,
    SizeLimitExceeded = 4,
    Referral = 10,
    SaslBindInProgress = 14,
    ConstraintViolation = 19,
    NoSuchObject = 32,
    InvalidDnSyntax = 34,
    InvalidCredentials = 49,
    InsufficientAccessRights = 50,
    Busy = 51,
    Unavailable = 52,
    UnwillingToPerform = 53,
    EntryAlreadyExists = 68,
}

/// <param name="Values">By attribute, in any case.</param>
public sealed record LdapEntry(string Name, ILookup<string, byte[]> Values)
{
    public IEnumerable<string> Texts(string attribute) => Values[attribute].Select(Encoding.UTF8.GetString);

    /// <summary>The first value; empty if there is none.</summary>
    public string Text(string attribute) => Texts(attribute).FirstOrDefault("");
}

/// <summary>A message of a server: an entry, the result that ends an operation, or a reference, which has neither.</summary>
/// <param name="Token">The server's SASL token.</param>
public sealed record LdapResponse(
    int Id, LdapEntry? Entry = null, LdapCode? Code = null, string Text = "", ReadOnlyMemory<byte> Token = default)
{
    private const int SearchEntry = 4;
    private const int SearchReference = 19;

    /// <summary>The length of the first message; 0 while it is incomplete.</summary>
    public static int Measure(ReadOnlySpan<byte> received) =>
        received is not [_, 0x80, ..] && AsnDecoder.TryReadEncodedValue(received, AsnEncodingRules.BER, out _, out _, out _, out var length)
            ? length
            : 0;

    /// <summary>Null if the message is malformed.</summary>
    public static LdapResponse? TryParse(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            var message = new AsnReader(bytes, AsnEncodingRules.BER).ReadSequence();
            if (!message.TryReadInt32(out var id) || message.PeekTag() is not { TagClass: TagClass.Application } tag) return null;

            var body = message.ReadSequence(tag);
            return tag.TagValue switch
            {
                SearchEntry => new LdapResponse(id, ReadEntry(body)),
                SearchReference => new LdapResponse(id),
                _ => ReadResult(id, body),
            };
        }
        catch (AsnContentException)
        {
            return null;
        }
    }

    private static string ReadText(AsnReader reader) => Encoding.UTF8.GetString(reader.ReadOctetString());

    private static LdapResponse ReadResult(int id, AsnReader body)
    {
        var (code, _, text) = (body.ReadEnumeratedValue<LdapCode>(), ReadText(body), ReadText(body));
        var hasToken = body.HasData && body.PeekTag() == LdapFilter.Tag(7);
        return new LdapResponse(id, null, code, text.TrimEnd('\0', '\n'), hasToken ? body.ReadOctetString(LdapFilter.Tag(7)) : []);
    }

    private static LdapEntry ReadEntry(AsnReader body)
    {
        var (name, attributes, all) = (ReadText(body), body.ReadSequence(), new List<(string Type, byte[] Value)>());
        while (attributes.HasData)
        {
            var attribute = attributes.ReadSequence();
            var (type, values) = (ReadText(attribute), attribute.ReadSetOf());
            while (values.HasData) all.Add((type, values.ReadOctetString()));
        }

        return new LdapEntry(name, all.ToLookup(one => one.Type, one => one.Value, StringComparer.OrdinalIgnoreCase));
    }
}
