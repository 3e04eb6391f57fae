using System.Net;
using Gateway.Nfs.Exports;

namespace Gateway.Tests.Nfs;

public sealed class ExportClientTextTests
{
    [TestCase("*", "*")]
    [TestCase(" 10.0.0.7 ", "10.0.0.7")]
    [TestCase("192.168.1/24", "192.168.1.0/24")]
    [TestCase("172.16/12", "172.16.0.0/12")]
    [TestCase("10.0.0.*", "10.0.0.0/24")]
    [TestCase("10.1.*", "10.1.0.0/16")]
    [TestCase("10.*.*.*", "10.0.0.0/8")]
    [TestCase("10.0.0.0/255.255.252.0", "10.0.0.0/22")]
    [TestCase("10.0.0.1/255.255.255.255", "10.0.0.1/32")]
    [TestCase("[FD00::1]", "fd00::1")]
    [TestCase("::ffff:10.0.0.0/120", "10.0.0.0/24")]
    [TestCase("localhost,ro", "127.0.0.1,ro ::1,ro")]
    [TestCase("10.0.0.7,rw,sync,no_root_squash,no_subtree_check,insecure,fsid=1", "10.0.0.7")]
    [TestCase("10.0.0.7, ro , all_squash,root_squash,anonuid=5,anongid=6", "10.0.0.7,ro,all_squash,anonuid=5,anongid=6")]
    [TestCase("10.0.0.0/24(rw)", "10.0.0.0/24,root_squash,secure")]
    [TestCase("*(sync)", "*,ro,root_squash,secure")]
    [TestCase("10.0.0.7(rw, no_root_squash,insecure) fd00::/8()", "10.0.0.7 fd00::/8,ro,root_squash,secure")]
    public void What_has_one_meaning_is_taken(string text, string expected)
    {
        var clients = ExportClientText.Read(text);
        Assert.That(string.Join(' ', clients.Select(ExportClientText.Format)), Is.EqualTo(expected));
        Assert.That(ExportClientText.Read(expected), Is.EqualTo(clients));
    }

    [TestCase("", "has no address")]
    [TestCase("192.168.1", "write 192.168.1.0/24")]
    [TestCase("192.168/24", "write 192.168.0.0/24")]
    [TestCase("192.168.001.010", "leading zeros")]
    [TestCase("167772161", "use an address such as")]
    [TestCase("10.*.0.1", "use an address such as")]
    [TestCase("10.0.0.1-10.0.0.9", "use an address such as")]
    [TestCase("10.0.0.*/16", "write 10.0.0.0/24")]
    [TestCase("10.0.0.0/0.0.0.255", "not a netmask")]
    [TestCase("10.0.0.0/33", "from 0 to 32")]
    [TestCase("0.0.0.0", "use * for all clients")]
    [TestCase("[::1]:2049", "use an address such as")]
    [TestCase("backup.lan", "host names are not resolved")]
    [TestCase("*.lan(rw)", "host names are not resolved")]
    [TestCase("@staff", "netgroups")]
    [TestCase("10.0.0.7 (ro)", "no space before its options")]
    [TestCase("10.0.0.7 ro", "write 10.0.0.7,ro")]
    [TestCase("rw", "write 10.0.0.7,rw")]
    [TestCase("10.0.0.7(ro", "use an address such as")]
    [TestCase("10.0.0.7,10.0.0.8", "separate clients with a space")]
    [TestCase("10.0.0.7,ro,rw", "both ro and rw")]
    [TestCase("10.0.0.7,readonly", "valid options are ro, rw")]
    [TestCase("10.0.0.7,anonuid=nobody", "needs a number")]
    [TestCase("10.0.0.7(sec=krb5p)", "use --security")]
    [TestCase("10.0.0.7(subtree_check)", "not supported")]
    public void Anything_else_is_told_what_to_write(string text, string advice) =>
        Assert.That(() => ExportClientText.Read(text), Throws.TypeOf<ExportException>().With.Message.Contains(advice));

    [Test]
    public void Options_in_the_text_do_not_overrule_those_beside_it() => Assert.That(
        () => ExportClientText.Read(new ExportClientOptions { Match = "10.0.0.7(rw)", ReadOnly = true }), Throws.TypeOf<ExportException>());

    [TestCase("10.1", "10.0.0.1")]
    [TestCase("010.0.0.0/8", "8.1.2.3")]
    [TestCase("192.168.1/24", "192.168.1.9")]
    public void Rules_that_an_earlier_version_has_stored_can_be_read(string match, string admitted) =>
        Assert.That(AddressRange.ParseStored(match).Contains(IPAddress.Parse(admitted)));
}
