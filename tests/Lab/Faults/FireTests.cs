using System.Diagnostics;

namespace Gateway.Lab.Faults;

/// <summary>Joined machines with a coded volume and a backup, and a kernel that writes over NFS and SMB until all of them are destroyed.</summary>
[TestFixture, Category("Faults")]
public sealed class FireTests
{
    /// <summary>What the manual says that a fire may cost.</summary>
    private static readonly TimeSpan LossMax = TimeSpan.FromMinutes(2);

    private LabMachines _machines = null!;
    private Dictionary<string, string> _variables = null!;

    private string[] Restore => ["backup", "restore", _machines.Directory["backup"], "--key-file", _machines.Directory["key"]];

    [SetUp]
    public async Task StartAsync()
    {
        _machines = new LabMachines();
        await _machines.CreateAsync();
        var user = SmbUser.New(_machines.Directory, "lab");
        await _machines.ShellAsync(1, $"""
            echo {user.Password} | nasgate user add lab --password-stdin
            nasgate volume set files --protect 2+1 --cold-after 1s --yes
            nasgate backup add {_machines.Directory["backup"]}
            nasgate backup key > {_machines.Directory["key"]}
            """);
        _variables = new() { ["LAB_CREDENTIALS"] = user.CredentialsFile };
    }

    [TearDown]
    public void Stop() => _machines.Dispose();

    [Test]
    public async Task A_rehearsal_contacts_nobody_and_a_restore_has_all_but_the_last_two_minutes()
    {
        var written = Directory.CreateDirectory(_machines.Directory["written"]).FullName;
        using (var writer = await _machines.BootClientAsync("both.sh", variables: _variables))
        {
            Assert.That(await writer.MarkedAsync("begun", LabMachines.StepMax), Is.True, () => _machines.Tails);
            await _machines.RunAsync(1, "snapshot", "add", "before");
            writer.Go("delete");
            await Poll.UntilAsync(() => writer.Count("nfs") > 0, LabMachines.StepMax);
            await _machines.RunAsync(1, "restore", "/earlier", "--at", "before");
            await RehearseAsync();

            foreach (var name in (string[])["nfs", "smb", "random"]) File.Copy(Path.Join(writer.Work, name), Path.Join(written, name));
            var (noted, nfs, smb) = (Stopwatch.GetTimestamp(), writer.Count("nfs"), writer.Count("smb"));
            await Poll.UntilAsync(() => Stopwatch.GetElapsedTime(noted) > LossMax, 2 * LossMax);
            Assert.That(writer.Count("nfs") > nfs && writer.Count("smb") > smb, Is.True, () => _machines.Tails);
            foreach (var machine in (int[])[1, 2, 3]) _machines.PowerOff(machine);
        }

        foreach (var machine in (int[])[1, 2, 3]) Directory.Delete(_machines.DataOf(machine), recursive: true);
        await _machines.RunAsync(1, Restore);
        await _machines.UpAsync(1, "--listen", "0.0.0.0");
        await _machines.RunAsync(1, "backup", "resume", "--yes");
        await _machines.OwnerAsync();
        using var reader = await _machines.BootClientAsync("both.sh", variables: new Dictionary<string, string>(_variables) { ["LAB_WRITTEN"] = written });
        (await reader.ReportAsync(LabMachines.StepMax)).AssertPassed("compare");

        await _machines.GrowAsync();
        await _machines.AwaitAsync(2, ["verify"], verified => verified.GetProperty("clean").GetBoolean());
        await _machines.RunAsync(2, "backup", "verify", "--all");
    }

    // Counts every packet that the machine sends to its network, also multicast.
    private async Task RehearseAsync()
    {
        await _machines.RunAsync(1, "backup", "sync");
        await _machines.ShellAsync(4, "nft 'table ip sent { chain out { type filter hook output priority 0; oifname eth0 counter; }; }'");
        await _machines.RunAsync(4, Restore);
        await _machines.UpAsync(4, "--listen", "0.0.0.0");
        await _machines.ShellAsync(4, """
            echo rehearsed | nasgate file put /rehearsed
            nasgate heal --now
            until nasgate alert list | grep rehearsal; do sleep 1; done
            nasgate verify
            nft list table ip sent | tee /dev/stderr | grep 'packets 0 '
            """);
        _machines.PowerOff(4);
        await _machines.RunAsync(1, "backup", "verify");
    }
}
