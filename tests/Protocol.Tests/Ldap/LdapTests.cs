using Gateway.Protocol.Ldap;

namespace Gateway.Protocol.Tests.Ldap;

public sealed class LdapTests
{
    // Message 7: the entry "x" with cn = "ann". Windows writes such lengths of four bytes.
    private static readonly byte[] Entry = Convert.FromHexString("30840000001B020107648400000012040178300D300B0402636E31050403616E6E");

    [Test]
    public void A_value_is_sent_as_it_is() => Assert.That(
        Convert.ToHexString(LdapRequests.Search(1, new("", LdapFilter.Equal("cn", "*)(")))),
        Is.EqualTo("3023020101631E04000A01020A0100020164020100010100" + "A3090402636E04032A2928" + "3000"));

    [Test]
    public void An_entry_is_read_when_it_is_complete()
    {
        Assert.That(Enumerable.Range(0, Entry.Length).Select(length => LdapResponse.Measure(Entry.AsSpan(0, length))), Has.All.Zero);
        Assert.That(LdapResponse.Measure([.. Entry, 0x30]), Is.EqualTo(Entry.Length));
        Assert.That(LdapResponse.TryParse(Entry)!.Entry!.Text("CN"), Is.EqualTo("ann"));
    }

    [Test]
    public void No_changed_byte_makes_the_parser_throw()
    {
        var bound = Convert.FromHexString("300F020101610A0A010E04000400870155");
        Assert.That(LdapResponse.TryParse(bound) is { Code: LdapCode.SaslBindInProgress, Token.Length: 1 });
        var changed = from message in new[] { Entry, bound }
                      from at in Enumerable.Range(0, message.Length)
                      from value in Enumerable.Range(0, 256)
                      select (byte[])[.. message[..at], (byte)value, .. message[(at + 1)..]];

        Assert.That(changed.Count(bytes => LdapResponse.TryParse(bytes.AsMemory(0, LdapResponse.Measure(bytes))) is null), Is.Positive);
    }
}
