using System.Formats.Asn1;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Gateway.Protocol.Kerberos;

namespace Gateway.Tests.Identity.Kerberos;

/// <summary>A service ticket as a KDC would issue it (RFC 4120 5.3).</summary>
/// <param name="Logon">The logon information for a PAC; null for a ticket without one.</param>
internal sealed record TestTicket(string Client, byte[]? Logon = null)
{
    /// <summary>The uid 401104, in the group 401200.</summary>
    public static TestTicket Ann => Of(TestRealm.Logon("ann", 1104, 513, 1200));

    public string ClientRealm { get; init; } = TestRealm.Name;

    public KeytabEntry Key { get; init; } = TestRealm.Key;

    /// <summary>Signs the PAC instead of <see cref="Key"/>.</summary>
    public byte[]? PacKey { get; init; }

    public DateTimeOffset End { get; init; } = TimeProvider.System.GetUtcNow().AddHours(10);

    /// <summary>How far the client's clock is ahead.</summary>
    public int SkewSeconds { get; init; }

    public static TestTicket Of(PacLogon logon) => new(logon.Account, TestPac.Encode(logon));

    /// <summary>A credential cache of version 4 with this ticket. It claims a late end, so that the library presents expired ones too.</summary>
    public byte[] ToCache()
    {
        var (session, start) = (RandomNumberGenerator.GetBytes(32), TimeProvider.System.GetUtcNow().AddHours(-1).ToUnixTimeSeconds());
        var client = Cached(ClientRealm, Client);
        return
        [
            5, 4, 0, 12, 0, 1, 0, 8, .. Word(SkewSeconds), .. Word(0), .. client,
            .. client, .. Cached(Key.Realm, Key.Name), 0, KeytabEntry.Aes256, .. Counted(session),
            .. Word(start), .. Word(start), .. Word(start + 86_400), .. new byte[17],
            .. Counted(Encode(session, DateTimeOffset.FromUnixTimeSeconds(start))), .. Word(0),
        ];

        static byte[] Word(long value) => [.. BitConverter.GetBytes(value).Take(4).Reverse()];
        static byte[] Counted(byte[] value) => [.. Word(value.Length), .. value];
        static byte[] Cached(string realm, string name) =>
            [.. Word(1), .. Word(name.Split('/').Length), .. name.Split('/').Prepend(realm).SelectMany(part => Counted(Encoding.UTF8.GetBytes(part)))];
    }

    /// <summary>A DER element with a tag of one byte.</summary>
    internal static byte[] Element(int tag, params byte[] content)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        writer.WriteOctetString(content);
        return [(byte)tag, .. writer.Encode().AsSpan(1)];
    }

    /// <summary>A sequence of the fields [0], [1] and so on. Null omits one.</summary>
    internal static byte[] Fields(params byte[]?[] fields) =>
        Element(0x30, [.. fields.SelectMany((one, number) => one is null ? [] : Element(0xA0 + number, one))]);

    private static byte[] Number(long value) => Element(2, new System.Numerics.BigInteger(value).ToByteArray(isBigEndian: true));

    private static byte[] Text(string text) => Element(27, Encoding.UTF8.GetBytes(text));

    private static byte[] Time(DateTimeOffset time) =>
        Element(24, Encoding.ASCII.GetBytes(time.UtcDateTime.ToString("yyyyMMddHHmmss'Z'", CultureInfo.InvariantCulture)));

    private static byte[] Name(string name) => Fields(Number(1), Element(0x30, [.. name.Split('/').SelectMany(Text)]));

    private static byte[] Typed(int type, byte[] value) => Fields(Number(type), Element(4, value));

    private byte[] Encode(byte[] session, DateTimeOffset start)
    {
        var pac = Logon is null
            ? null
            : Element(0x30, Typed(1, Element(0x30, Typed(128, TestPac.Sign(Logon, Client, start, PacKey ?? Key.Key.ToArray())))));
        var secret = Fields(
            Element(3, new byte[5]), Typed(KeytabEntry.Aes256, session), Text(ClientRealm), Name(Client), Typed(1, []), Time(start), null,
            Time(End), null, null, pac);
        var cipher = TestCipher.EncryptTicket(Key.Key.ToArray(), Element(0x63, secret));
        return Element(0x61, Fields(Number(5), Text(Key.Realm), Name(Key.Name), Fields(Number(Key.Type), Number(Key.Version), Element(4, cipher))));
    }
}
