using System.Net;
using Gateway.Protocol.Dns;

namespace Gateway.Protocol.Tests.Dns;

[TestFixture]
internal sealed class DnsMessageTests
{
    private const string OneQuestion = "0000" + "0000" + "0001" + "0000" + "0000" + "0000";
    private const string OneAnswer = "0000" + "8400" + "0000" + "0001" + "0000" + "0000";

    // _smb._tcp.local PTR nas._smb._tcp.local, its SRV with port 445 at nas.local, and nas.local A 10.0.0.5. Every name is compressed.
    private const string Response = "0000" + "8400" + "0000" + "0001" + "0000" + "0002"
        + "045F736D62" + "045F746370" + "056C6F63616C00" + "000C" + "0001" + "00001194" + "0006" + "036E6173C00C"
        + "C027" + "0021" + "8001" + "00000078" + "000C" + "0000" + "0000" + "01BD" + "036E6173C016"
        + "C03F" + "0001" + "8001" + "00000078" + "0004" + "0A000005";

    private static readonly DnsName Host = DnsName.Of("nas", "local");
    private static readonly DnsName Instance = DnsName.Of("nas", "_smb", "_tcp", "local");

    [Test]
    public void Compressed_names_are_expanded_in_the_content_too()
    {
        var message = Read(Response)!;
        Assert.That(message.IsResponse);
        Assert.That(message.Answers, Is.EqualTo([DnsRecord.OfPointer(DnsName.Of("_smb", "_tcp", "local"), Instance)]));
        Assert.That(message.Additionals, Is.EqualTo([DnsRecord.OfServer(Instance, Host, 445), A("10.0.0.5")]));
        Assert.That(message.Records.Select(record => (record.Seconds, record.IsUnique)), Is.EqualTo([(4500u, false), (120u, true), (120u, true)]));
    }

    [Test]
    public void A_probe_is_written_with_a_pointer()
    {
        var probe = new DnsMessage { Questions = [new(Host, DnsType.Any, WantsUnicast: true)], Authorities = [A("10.0.0.5") with { Seconds = 0x10078 }] };
        Assert.That(
            Convert.ToHexString(probe.ToBytes()),
            Is.EqualTo("0000" + "0000" + "0001" + "0000" + "0001" + "0000" + "036E6173056C6F63616C00" + "00FF" + "8001" + "C00C" + "0001" + "0001" + "00010078" + "0004" + "0A000005"));
        Assert.That(DnsMessage.Read(probe.ToBytes())!.Questions, Is.EqualTo(probe.Questions));
    }

    [Test]
    public void Texts_and_absent_types_have_the_content_of_the_specifications()
    {
        Assert.That(Convert.ToHexString(DnsRecord.OfTexts(Host, []).Content.Span), Is.EqualTo("00"));
        Assert.That(Convert.ToHexString(DnsRecord.OfTexts(Host, ["a=b", "é"]).Content.Span), Is.EqualTo("03613D62" + "02C3A9"));
        Assert.That(Convert.ToHexString(DnsRecord.OfOnlyTypes(Host, [DnsType.A, DnsType.Aaaa]).Content.Span), Does.EndWith("00" + "00" + "04" + "40000008"));
        Assert.That(() => DnsRecord.OfTexts(Host, [new string('é', 128)]), Throws.ArgumentException);
    }

    [Test]
    public void Names_ignore_only_the_case_of_ascii_and_keep_their_dots()
    {
        Assert.That(new HashSet<DnsName> { Host, DnsName.Of("NAS", "Local") }, Has.Count.EqualTo(1));
        Assert.That(DnsName.Of("é"), Is.Not.EqualTo(DnsName.Of("É")));
        Assert.That(DnsName.Of("nas.local"), Is.Not.EqualTo(Host));
        Assert.That(() => DnsName.Of(new string('a', 64)), Throws.ArgumentException);
        Assert.That(() => DnsName.Of(""), Throws.ArgumentException);
    }

    [Test]
    public void The_later_proposal_wins_and_so_does_the_longer()
    {
        Assert.That(DnsRecord.CompareProposals([A("169.254.99.200")], [A("169.254.200.50")]), Is.Negative);
        Assert.That(DnsRecord.CompareProposals([A("::1"), A("10.0.0.1")], [A("10.0.0.1")]), Is.Positive);
        Assert.That(DnsRecord.CompareProposals([A("::1"), A("10.0.0.1")], [A("10.0.0.1"), A("::1")]), Is.Zero);
    }

    [TestCase(OneQuestion + "C00C" + "00010001", Description = "a pointer to itself")]
    [TestCase(OneQuestion + "0161C00C" + "00010001", Description = "a loop")]
    [TestCase(OneQuestion + "C012" + "00010001" + "016100", Description = "a pointer forwards")]
    [TestCase(OneQuestion + "FFFF" + "00010001", Description = "a pointer beyond the end")]
    [TestCase(OneQuestion + "416100" + "00010001", Description = "an unknown kind of label")]
    [TestCase("0000" + "0000" + "FFFF" + "FFFF" + "FFFF" + "FFFF", Description = "counts without content")]
    [TestCase("0000" + "2800" + "0000" + "0000" + "0000" + "0000", Description = "an update")]
    [TestCase("0000" + "8403" + "0000" + "0000" + "0000" + "0000", Description = "an error")]
    [TestCase(OneAnswer + "016100" + "000C" + "0001" + "00000078" + "0001" + "016200", Description = "a name longer than its record")]
    [TestCase(OneAnswer + "016100" + "0021" + "0001" + "00000078" + "0000", Description = "an empty SRV record")]
    [TestCase(OneAnswer + "016100" + "0010" + "0001" + "00000078" + "FFFF" + "00", Description = "content beyond the end")]
    public void A_malformed_message_is_refused(string hex) => Assert.That(Read(hex), Is.Null);

    [TestCase(61, true)]
    [TestCase(62, false)]
    public void A_name_has_at_most_255_bytes(int lastLabel, bool isValid)
    {
        var name = string.Concat(((int[])[63, 63, 63, lastLabel]).Select(bytes => $"{bytes:X2}{new string('6', 2 * bytes)}"));
        Assert.That(Read($"{OneQuestion}{name}00" + "00010001") is not null, Is.EqualTo(isValid));
    }

    [Test]
    public void Other_classes_are_left_out() =>
        Assert.That(Read(OneAnswer + "00" + "0029" + "05A0" + "00001194" + "0000")!.Records, Is.Empty);

    [Test]
    public void Every_truncation_is_refused_and_no_changed_byte_throws()
    {
        var bytes = Convert.FromHexString(Response);
        for (var at = 0; at < bytes.Length; at++)
        {
            Assert.That(DnsMessage.Read(bytes.AsSpan(0, at)), Is.Null);
            byte[] changed = [.. bytes];
            for (var value = 0; value < 256; value++)
            {
                changed[at] = (byte)value;
                if (DnsMessage.Read(changed) is { } read) Assert.That(DnsMessage.Read(read.ToBytes())!.Records.SequenceEqual(read.Records));
            }
        }
    }

    private static DnsRecord A(string address) => DnsRecord.OfAddress(Host, IPAddress.Parse(address));

    private static DnsMessage? Read(string hex) => DnsMessage.Read(Convert.FromHexString(hex));
}
