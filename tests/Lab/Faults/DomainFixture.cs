namespace Gateway.Lab.Faults;

/// <summary>Machines beside a realm. Machine 1 runs, has the service address, and has the own user ann.</summary>
public abstract class DomainFixture
{
    internal LabMachines Machines { get; private set; } = null!;

    internal LabDomain Domain { get; private set; } = null!;

    [TearDown]
    public void RemoveLab()
    {
        Domain?.Dispose();
        Machines.Dispose();
    }

    protected async Task CreateAsync(bool isMit = false)
    {
        Machines = new LabMachines();
        Domain = await LabDomain.CreateAsync(Machines.Network, LabMachines.ServiceAddress, isMit);
        Machines.Environments[1] = new Dictionary<string, string> { ["KRB5_CONFIG"] = Machines.Directory["absent"] };
        await UpAsync();
        await Machines.ShellAsync(1, $"nasgate address add {LabMachines.ServiceAddress}; echo own-password | nasgate user add ann --password-stdin");
    }

    protected Task UpAsync() => Machines.UpAsync(1, "--listen", "0.0.0.0");

    /// <summary>Whether smbclient can list the share.</summary>
    /// <param name="tickets">Null for the own user with her password.</param>
    protected bool Lists(string? tickets, string host = LabDomain.Files, string address = LabMachines.ServiceAddress)
    {
        string[] logon = tickets is null ? ["-U", "ann%own-password", "--use-kerberos=off"] : ["-N", "--use-kerberos=required"];
        var (code, output) = HostCommand.Try(
            "env", [$"KRB5CCNAME={tickets}", .. Machines.Network.Prefix, "smbclient", "-s", "/dev/null", $"//{host}/files", "-I", address, .. logon, "-c", "ls"]);
        if (code != 0) TestContext.Out.WriteLine(output);
        return code == 0;
    }

    protected async Task AwaitListsAsync(string? tickets, bool wanted = true) =>
        Assert.That(await Poll.UntilAsync(() => Task.FromResult(Lists(tickets) == wanted), LabMachines.StepMax), () => Machines.Tails);

    /// <summary>Runs a command under <c>domain</c> that must fail with these words.</summary>
    protected Task RefusesAsync(string command, string words, string input = LabDomain.Password, int machine = 1) => Machines.ShellAsync(
        machine, $"if said=$(echo {input} | nasgate domain {command} 2>&1); then exit 1; fi; echo \"$said\"; [[ $said == *'{words}'* ]]");
}
