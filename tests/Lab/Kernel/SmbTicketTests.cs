using System.Text.RegularExpressions;

namespace Gateway.Lab.Kernel;

/// <summary>SMB with the tickets of Samba's Active Directory, on three joined machines.</summary>
[TestFixture, Category("Lab")]
public sealed class SmbTicketTests
{
    private const string Share = $"//{LabDomain.Files}/files";

    private static readonly string[] Modes = ["2.0:sign", "2.1:sign", "3.0:sign", "3.0:seal", "3.02:sign", "3.02:seal", "3.1.1:sign", "3.1.1:seal"];

    private LabMachines _machines = null!;
    private LabDomain _domain = null!;
    private Smbclient _client = null!;
    private string _tickets = "";

    [OneTimeSetUp]
    public async Task JoinAsync()
    {
        _machines = new LabMachines();
        _domain = await LabDomain.CreateAsync(_machines.Network, LabMachines.ServiceAddress);
        await _machines.CreateAsync();
        await _machines.ShellAsync(1, $"{LabDomain.JoinLine}\nnasgate permission set / --write everyone");
        (_client, _tickets) = (new Smbclient(_machines.Network, _machines.Directory), _domain.Kinit("ann"));
    }

    [OneTimeTearDown]
    public void Stop()
    {
        _domain?.Dispose();
        _machines.Dispose();
    }

    [TestCase("SMB2_02", "sign")]
    [TestCase("SMB2_10", "sign")]
    [TestCase("SMB3_00", "sign")]
    [TestCase("SMB3_00", "encrypt")]
    [TestCase("SMB3_02", "sign")]
    [TestCase("SMB3_02", "encrypt")]
    [TestCase("SMB3_11", "sign")]
    [TestCase("SMB3_11", "encrypt")]
    public void Smbclient_writes_and_reads(string dialect, string protection)
    {
        var name = dialect + protection;
        File.WriteAllText(_client[name], $"content of {name}");
        var output = Run(["smbclient", Share, $"--use-krb5-ccache={_tickets}", .. Smbclient.Only(dialect), $"--client-protection={protection}", "-c", $"put {name}; get {name} -"]);
        Assert.That(output, Does.Contain($"content of {name}"));
    }

    [Test]
    public async Task The_kernel_mounts_in_all_dialects_and_outlives_a_ticket()
    {
        using var guest = await _machines.BootClientAsync(
            "smb-tickets.sh", variables: new Dictionary<string, string>(_domain.GuestVariables) { ["LAB_MODES"] = string.Join(',', Modes) });
        var report = await guest.ReportAsync(TimeSpan.FromMinutes(5));
        foreach (var check in Modes.Append("renewal")) report.AssertPassed(check.Replace(':', '-'));
    }

    [Test]
    public async Task Smbtorture_passes_what_it_passes_with_passwords_and_the_expiry()
    {
        // The tests of the expiry mostly sleep, so each gets a process.
        string[] expiries = ["expire1n", "expire1s", "expire1e", "expire2s", "expire2e", "expire_disconnect"];
        var listed = File.ReadLines(Path.Combine(LabRun.Repository, "tests/Smbtorture/passes.tsv")).Select(line => line.Split('\t'))
            .Where(fields => fields is ["smb2.session", not ("bind_different_user" or "reauth6")]).Select(fields => fields[1]).ToArray();
        var outputs = await Task.WhenAll(expiries.Chunk(1).Append(listed).Select(tests => Task.Run(() => Run(
        [
            "smbtorture", Share, "--use-kerberos=required", "-U", $"ann@CORP.TEST%{LabDomain.Password}", .. tests.Select(test => $"smb2.session.{test}"),
        ]))));
        var output = Regex.Replace(string.Concat(outputs), @"(?m)^(time|test): .*\n", "");
        Assert.That(expiries.Concat(listed).Where(test => !Regex.IsMatch(output, $"(?m)^success: {test}$")), Is.Empty, output);
    }

    [Test]
    public async Task A_password_at_the_address_causes_an_event()
    {
        var output = Run(["smbclient", $"//{LabMachines.ServiceAddress}/files", "-U", $@"CORP\ann%{LabDomain.Password}", "-c", "ls"]);
        Assert.That(output, Does.Contain("LOGON_FAILURE"));
        Assert.That(await _machines.RunAsync(1, "event", "list", "--json"), Does.Contain("not to an address"));
    }

    [Test]
    public async Task A_skewed_clock_causes_an_event()
    {
        // The first logon gets the ticket while the clock is right. The cache is bob's, because smbclient stores the server's time in it.
        var cache = _domain.Kinit("bob");
        string[] list = ["env", $"KRB5CCNAME={cache}", "smbclient", Share, $"--use-krb5-ccache={cache}", "-c", "ls"];
        Assert.That(Run(list), Does.Contain("blocks available"));
        Assert.That(Run(["faketime", "-f", "+15m", .. list]), Does.Contain("session setup failed"));
        Assert.That(await _machines.RunAsync(1, "event", "list", "--json"), Does.Contain("check NTP"));
    }

    private string Run(string[] command) => HostCommand.Try(
        "env", ["-C", _client.Files, $"KRB5CCNAME={_tickets}", .. _machines.Network.Prefix, .. command, "-s", _client.Configuration]).Output;
}
