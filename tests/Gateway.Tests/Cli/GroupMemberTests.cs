namespace Gateway.Tests.Cli;

public sealed class GroupMemberTests : CommandFixture
{
    [Test]
    public async Task One_member_comes_and_goes_and_the_others_stay()
    {
        await RunAsync("group add sales --gid 300");
        foreach (var name in new[] { "ann", "bob" }) await AskAsync("POST users", new { name, password = Password, groups = new[] { 7 } });
        foreach (var line in new[] { "SALES ann", "sales ann", "300 Bob" }) await RunAsync($"group add-member {line}");
        Assert.That(await RunAsync("group show sales"), Does.Contain("ann, bob"));

        await RunAsync("group remove-member sales ann");
        Assert.That((await GroupsOfAsync("ann"), await GroupsOfAsync("bob")), Is.EqualTo(("[7]", "[7,300]")));
    }

    [TestCase("PUT groups/none/members/nas", 404)]
    [TestCase("PUT groups/7/members/nobody", 409)]
    [TestCase("PUT groups/65534/members/nas", 409)]
    [TestCase("DELETE groups/7/members/nas", 404)]
    [TestCase("DELETE groups/100/members/nas", 409)]
    public async Task Mistakes_change_nothing(string operation, int status) => Assert.That((await StatusAsync(operation), await GroupsOfAsync("nas")), Is.EqualTo((status, "[]")));

    [Test]
    public async Task Concurrent_changes_all_count_up_to_the_limit()
    {
        await AskAsync("POST users", new { name = "busy", password = Password, groups = Enumerable.Range(2000, 56) });
        await Task.WhenAll(Enumerable.Range(1000, 8).Select(gid => AskAsync($"PUT groups/{gid}/members/busy")));

        Assert.That(((await GroupsOfAsync("busy")).Split(',').Length, await StatusAsync("PUT groups/999/members/busy")), Is.EqualTo((64, 409)));
    }

    private async Task<string> GroupsOfAsync(string user) => (await AskAsync("GET users")).AsArray().Single(one => $"{one!["name"]}" == user)!["groups"]!.ToJsonString();
}
