using System.Formats.Asn1;
using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace Gateway.Administration.Api.Transport;

/// <summary>What the <see cref="DerivedAuthority.Console"/> may vouch for: <c>.local</c> names and private addresses.</summary>
internal static class NameConstraints
{
    private const string Domain = "local";

    private static readonly IPNetwork[] Networks =
    [
        .. ((string[])["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "169.254.0.0/16", "fc00::/7"])
            .Select(network => IPNetwork.Parse(network)),
    ];

    /// <summary>Browsers refuse a whole certificate for one name that its authority may not vouch for.</summary>
    public static bool Permits(string name) =>
        name.EndsWith($".{Domain}", StringComparison.Ordinal) && Uri.CheckHostName(name) == UriHostNameType.Dns
        && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '.');

    /// <inheritdoc cref="Permits(string)"/>
    public static bool Permits(IPAddress address) => Networks.Any(network => network.Contains(address));

    // RFC 5280 §4.2.1.10: permittedSubtrees [0], each with a dNSName [2], or an iPAddress [7] that is followed by its mask.
    public static X509Extension ToExtension()
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        using (writer.PushSequence(new Asn1Tag(TagClass.ContextSpecific, 0)))
        {
            using (writer.PushSequence())
                writer.WriteCharacterString(UniversalTagNumber.IA5String, Domain, new Asn1Tag(TagClass.ContextSpecific, 2));
            foreach (var network in Networks)
            {
                var address = network.BaseAddress.GetAddressBytes();
                var mask = address.Select((_, at) => (byte)(0xFF & (0xFF00 >> Math.Clamp(network.PrefixLength - 8 * at, 0, 8))));
                using (writer.PushSequence()) writer.WriteOctetString([.. address, .. mask], new Asn1Tag(TagClass.ContextSpecific, 7));
            }
        }

        return new X509Extension("2.5.29.30", writer.Encode(), critical: true);
    }
}
