using System.Text.Json.Nodes;

namespace Gateway.Lab.Faults;

/// <summary>One machine gets, loses and repairs its account in a real realm.</summary>
[TestFixture, Category("Faults")]
public sealed class DomainJoinTests : DomainFixture
{
    [Test]
    public async Task An_account_in_Active_Directory_is_created_rotated_and_repaired()
    {
        await CreateAsync();
        await RefusesAsync("join corp.test --server 10.77.0.1", "no controller");
        await RefusesAsync("join corp.test --password-stdin", "wrong name or password", "wrong");
        await RefusesAsync("join corp.test --password-stdin --user bob", "may create");
        await RefusesAsync("join corp.test --password-stdin --name ws1", "already exists");
        await RefusesAsync("join corp.test --password-stdin --name dc1 --replace", "not an ordinary computer");
        await Machines.RunAsync(1, "group", "add", "early", "--gid", $"{LabDomain.Staff}");
        await RefusesAsync("join corp.test --dry-run", "group early");
        await Machines.RunAsync(1, "group", "remove", "early");

        // The first controller does not answer.
        Domain.Administer("ou", "add", "OU=Servers");
        await Machines.ShellAsync(1, $"{LabDomain.JoinLine} --ou Servers --server 10.77.0.1 --server dc1.corp.test");
        Assert.That(Domain.Administer("ou", "listobjects", "OU=Servers"), Does.Contain("CN=FILES"));
        await RefusesAsync("block 'a*'", "does not exist");
        Domain.Add("user", "ida", 5_000_001);
        await Machines.RunAsync(1, "domain", "find", "ida");
        await ChangeAliasesAsync();
        await RotateByItselfAsync();

        var keytab = Domain.ExportKeytab();
        await RefusesAsync("status", "join corp.test --replace");
        await Machines.AwaitAlertAsync(1, "TicketsRefused");
        Assert.That((await Machines.AskAsync(1, "domain", "keytab", "import", keytab)).GetProperty("sid").GetString(), Is.EqualTo(LabDomain.Sid));
        Assert.That(Lists(Domain.Kinit("bob")));
        await Machines.AwaitNoAlertAsync(1, "TicketsRefused");

        await RecoverAsync();
        Assert.That(HostCommand.Try("grep", "-rlF", LabDomain.Password, Machines.DataOf(1)).Output, Is.Empty);
    }

    [Test]
    public async Task Principals_of_an_MIT_realm_are_own_users()
    {
        await CreateAsync(isMit: true);
        var (outdated, ann) = (Machines.Directory["outdated"], Domain.Kinit("ann"));
        File.Copy(Domain.ExportKeytab(), outdated);
        await RefusesAsync($"keytab import {outdated} --server dc1.corp.test", "add --plain");
        Assert.That(await Machines.RunAsync(1, "domain", "keytab", "import", outdated), Does.Contain("plain realm"));
        Assert.That((Lists(ann), Lists(Domain.Kinit("bob"))), Is.EqualTo((true, false)));

        var keytab = Domain.ExportKeytab();
        await RefusesAsync("status", "keytab import");
        await RefusesAsync($"keytab import {outdated}", "refuses the keys");
        await Machines.RunAsync(1, "domain", "keytab", "import", keytab);
        Assert.That((Lists(ann), Lists(Domain.Kinit("ann"))), Is.EqualTo((true, true)));

        Domain.Administer("ktadd", "-k", Machines.Directory["smb"], $"cifs/{LabDomain.Files}");
        Assert.That(await Machines.RunAsync(1, "domain", "keytab", "import", Machines.Directory["smb"]), Does.Contain("Joined"));
    }

    private async Task ChangeAliasesAsync()
    {
        await RefusesAsync("alias add ws1 --password-stdin", "already used");
        foreach (var verb in new[] { "add", "remove" })
        {
            await Machines.ShellAsync(1, $"echo {LabDomain.Password} | nasgate domain alias {verb} nas --password-stdin");
            Assert.That(Lists(Domain.Kinit("bob"), "nas.corp.test"), Is.EqualTo(verb == "add"));
            Assert.That((await Machines.AskAsync(1, "domain", "alias", "list")).EnumerateArray().Any(name => name.GetString() == "nas.corp.test"), Is.EqualTo(verb == "add"));
            Assert.That((await Machines.TryAsync(1, "domain", "alias", "show", "nas")).Output, Does.Contain(verb == "add" ? "nfs/nas.corp.test open" : "does not exist"));
        }
    }

    // First with keys that are old, and then with the record that a crash just after the change of the password leaves.
    private async Task RotateByItselfAsync()
    {
        JsonNode first = null!;
        await RestartWithAsync(keys => first = Aged(keys["current"]!));
        await RestartWithAsync(keys => (keys["pending"], keys["current"]) = (Aged(keys["current"]!), first));
        Assert.That(Lists(Domain.Kinit("bob")));

        static JsonNode Aged(JsonNode set)
        {
            set["since"] = "2020-01-01T00:00:00Z";
            return set.DeepClone();
        }
    }

    // An import keeps newer keys, so a first one removes them.
    private async Task RestartWithAsync(Action<JsonNode> changeKeys)
    {
        await Machines[1].KillAsync();
        File.Delete(Machines.Directory["export"]);
        await Machines.RunAsync(1, "cluster", "export", Machines.Directory["export"]);
        var export = JsonNode.Parse(await File.ReadAllTextAsync(Machines.Directory["export"]))!;
        changeKeys(export["values"]!["domain"]!["keys"]!);
        var keyless = export.DeepClone();
        keyless["values"]!["domain"]!.AsObject().Remove("keys");
        foreach (var file in new[] { keyless, export })
        {
            await File.WriteAllTextAsync(Machines.Directory["export"], file.ToJsonString());
            await Machines.RunAsync(1, "cluster", "import", Machines.Directory["export"], "--overwrite");
        }

        await UpAsync();
        await Machines.AwaitAsync(1, ["domain", "status"], domain => domain.GetProperty("keysChanged").GetDateTimeOffset().Year > 2020);
        Assert.That(await Machines.RunAsync(1, "domain", "status"), Does.Contain("open with key 2").And.Not.Contain("unfinished"));
    }

    private async Task RecoverAsync()
    {
        foreach (var (lost, option, state) in new[] { ("gateway", "", "joined"), ("{gateway,secret}", "--new-secret", "left") })
        {
            await Machines[1].KillAsync();
            await Machines.ShellAsync(1, $"rm -r \"$data\"/{lost}; nasgate recover --yes {option}");
            await UpAsync();
            var domain = await Machines.AskAsync(1, "domain", "status");
            Assert.That($"{domain.GetProperty("state")} {domain.GetProperty("sid")}", Is.EqualTo($"{state} {LabDomain.Sid}"));
        }

        await Machines.ShellAsync(1, $"{LabDomain.JoinLine} --replace");
        Assert.That(await Machines.RunAsync(1, "domain", "status"), Does.Contain("1907400000 to"), "the slice of ids that ida has got");
    }
}
