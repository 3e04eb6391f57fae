using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Twins;
using Gateway.Hosting.Nodes;
using Gateway.Replication.Disks;
using TwinLog = Gateway.Cluster.Machines.Twins.Log;

namespace Gateway.Cli.Processes;

/// <summary>The parts that keep the later of two copies of a machine from voting and serving (ADR 52).</summary>
internal sealed class TwinParts(ProcessHost host, MachineDirectory directory, MachineIdentity identity, TimeProvider time)
{
    private const string Yielded = "another copy of this machine was running before this one";

    /// <summary>A second process in this directory is no twin, and must not mark the directory of the first.</summary>
    public void AddLock() => host.Add("machine lock", Lock);

    /// <summary>Must come before the nodes and etcd. In the later copy, no further part starts.</summary>
    public Part<TwinWatch> AddSearch()
    {
        AddLock();
        var watch = host.Add("twin watch", () => new TwinWatch(
            new TwinRule(MachineRun.Begin(time), TwinMark.Describe(directory) is not null, time), identity.Address, ReadKey(),
            host.Loops, host.Logger));
        host.AddStep("twin search", async stop =>
        {
            if (!await watch.Value.SearchAsync(stop)) await HoldAsync(watch.Value.Rule, stop);
        });
        return watch;
    }

    /// <summary>Ends the process if an earlier twin comes into sight.</summary>
    public void AddGuard(Part<TwinWatch> watch, Part<MachineNodes> nodes) => host.AddStep("twin guard", () => { }).FailsBy(
        async _ =>
        {
            Mark(await watch.Value.Rule.Yielded);

            // At once: the other parts stop in good order, which takes time.
            await nodes.Value.DisposeAsync();
            return new StartException($"{Yielded}: {TwinMark.Advice}");
        },
        TwinLog.Held);

    // The process stays, so that the other copy keeps its alert for as long as this one is switched on.
    private async Task HoldAsync(TwinRule rule, CancellationToken stop)
    {
        if (rule.Yielded.IsCompleted) Mark(await rule.Yielded);

        var reason = $"{TwinMark.Describe(directory) ?? Yielded}: {TwinMark.Advice}";
        TwinLog.Held(host.Logger, reason);
        await Console.Out.WriteLineAsync($"nasgate: {reason}", CancellationToken.None);
        await host.Lifetime.WaitForAsync($"an administrator: {reason}", Task.Delay(Timeout.Infinite, stop));
    }

    private void Mark(string place)
    {
        try
        {
            TwinMark.Set(directory, place);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            TwinLog.NotMarked(host.Logger, error.Message);
        }
    }

    private byte[] ReadKey()
    {
        try
        {
            return File.ReadAllBytes(directory.KeyFile);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StartException($"{directory.KeyFile} cannot be read: {error.Message}", error);
        }
    }

    private DirectoryLock Lock()
    {
        try
        {
            return DirectoryLock.TryTake(directory.Root) ?? throw new StartException(
                $"{directory.DataDirectory} is used by another process, probably a running nasgate: "
                + "stop that one, or use another directory");
        }
        catch (DiskException error)
        {
            throw new StartException(error.Message, error);
        }
    }
}
