using Gateway.Cluster.Records;
using Gateway.Replication.Control;

namespace Gateway.Tests.Administration.Api;

public sealed class DiscoveryTests : ApiFixture
{
    [Test]
    public async Task The_name_and_the_switch_are_kept_apart()
    {
        Assert.That(await ShowAsync(), Is.EqualTo("true nasgate nasgate.local"));
        await AskAsync("PUT settings/discovery", new { on = false });
        await AskAsync("PUT settings/name", new { name = "Office-1.local" });
        Assert.That(await ShowAsync(), Is.EqualTo("false office-1 office-1.local"));
    }

    [Test]
    public async Task An_invalid_name_is_refused([Values("", "a b", "a.b", "-a", "a-", "1a", "büro", "a\n", "<a>", "abcdefghijklmnop", null)] string? name) =>
        Assert.That(await StatusAsync("PUT settings/name", new { name }), Is.EqualTo(400));

    [TestCase("nas", 2, "nas-2")]
    [TestCase("abcdefghijklmno", 20, "abcdefghijkl-20")]
    [TestCase("abcdefghijkl-no", 2, "abcdefghijkl-2")]
    public void A_numbered_name_is_a_valid_name(string name, int number, string expected) =>
        Assert.That(new DiscoveryRecord { Name = name, Number = number }.NameInUse(), Is.EqualTo(expected));

    [Test]
    public void An_invalid_record_is_refused([Values("""{"name":""}""", """{"name":null}""", """{"number":0}""", """{"number":21}""")] string json) =>
        Assert.That(() => DiscoveryRecord.Read(new ControlValue(1, json)), Throws.TypeOf<StartException>());

    private async Task<string> ShowAsync()
    {
        var all = await AskAsync("GET settings");
        return $"{all["discovery"]} {all["name"]} {all["localName"]}";
    }
}
