using Gateway.Lab.Life.Clients;
using Gateway.Lab.Life.World;
using Gateway.Protocol.Nfs3;

namespace Gateway.Lab.Life.Steps;

/// <summary>One user overwrites more files than the history has space for.</summary>
internal sealed class FloodSteps(ClusterLife life)
{
    /// <summary>Other programs take the rest of each disk, so that the step takes seconds.</summary>
    private const int DiskMebibytesLeft = 700;

    private const int FileMebibytes = 4;
    private const uint Flooder = 4242;

    public IEnumerable<LifeStep> All => [new("flood-history", FloodAsync)];

    private async Task FloodAsync()
    {
        // The versions that the writers have replaced within a burst may give way.
        life.Office.Ledger.ForgetHistory();
        var disks = life.Administrator.DataMachines.Select(machine => machine.Disk).ToList();
        foreach (var disk in disks) disk.Fill(DiskMebibytesLeft);
        await life.Office.WorkAsync(TimeSpan.FromSeconds(5));

        using var victim = new NfsUser(life.Site.Lab.Network, Site.ServiceAddress, 0);
        using var flooder = new NfsUser(life.Site.Lab.Network, Site.ServiceAddress, Flooder);
        var names = Enumerable.Range(0, victim.AvailableMebibytes * 6 / 10 / FileMebibytes).Select(number => $"flooded-{number}").ToList();
        if (names.Find(name => victim.Save(name, FileMebibytes, 1) != Nfs3Status.Ok) is { } refused) throw new FindingException($"{refused} does not fit, although df said so.");

        var before = await Office.PassSecondAsync();
        var last = Nfs3Status.Ok;
        var hit = names.TakeWhile(name => (last = flooder.Save(name, FileMebibytes, 2)) == Nfs3Status.Ok).Count();
        life.Tell($"  {hit} of {names.Count} files overwritten, then {last}, with {flooder.AvailableMebibytes} MiB shown as available");

        // The alert ends when the writer has space again, and a coded volume gains space while it codes. So it is looked for first.
        if (hit < names.Count)
            await life.Administrator.AwaitAsync("an alert names the writer", ["alert", "list"], alerts => alerts.GetRawText().Contains($"uid {Flooder} at", StringComparison.Ordinal));
        await life.Office.GoOnAsync();
        var lost = names.Count(name => !victim.CanRead($".snapshots/{before}/{name}", FileMebibytes, 1));
        if (lost > 0) throw new FindingException($"{lost} of {names.Count} files have no version from before the flood.");

        names.ForEach(victim.Remove);
        await life.Administrator.RunAsync("history", "release");
        foreach (var disk in disks) disk.Free();
    }
}
