using Gateway.Cluster.Machines.Etcd;
using Gateway.Cluster.Machines.Members;
using Gateway.Cluster.Reports;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>
/// Gives the record of a dead machine to one that joins with its name and address. Only the key changes, so no volume changes its nodes:
/// they return empty, and are filled again (quorum-protocol.md §9.1). The old key is revoked, because no record has it any longer.
/// </summary>
/// <remarks>Refusals are <see cref="OperationException"/>s.</remarks>
internal sealed class Reinstallation(IControlPlane control)
{
    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(500);

    /// <summary>The machine whose place the request asks for; null if there is none.</summary>
    public static MachineRecord? FindFormer(JoinRequest request, string key, string address, IReadOnlyList<MachineRecord> all) =>
        all.Any(machine => machine.Key == key)
            ? null
            : all.FirstOrDefault(machine => (machine.Name, machine.Address, machine.Port) == (request.Name, address, request.Port));

    /// <param name="isOnline">Whether the former machine runs.</param>
    public static void RequireVacant(MachineRecord former, JoinRequest request, bool isOnline)
    {
        var name = former.Name;
        if (isOnline) throw OperationException.Conflict($"the machine {name} is running: run join on another machine, or stop that one");
        if (former.State == MachineState.Leaving)
            throw OperationException.Conflict($"{name} is being removed: join again when nasgate machine list no longer shows it");
        if (former.Witness != request.Witness)
        {
            throw OperationException.Conflict(
                $"{name} is {(former.Witness ? "a witness: add --witness" : "not a witness: leave out --witness")}, "
                + $"or first run nasgate machine remove {name} on another machine");
        }
    }

    /// <summary>Requires that no volume needs the old disk, and waits a while for what is about to pass. Changes nothing.</summary>
    /// <param name="acceptsLoss">See <see cref="JoinRequest.AcceptsLoss"/>.</param>
    /// <param name="readVolumesAsync">Gets the volumes as their owners see them.</param>
    public async Task RequireDispensableAsync(
        MachineRecord former, bool acceptsLoss, Func<CancellationToken, Task<IReadOnlyList<VolumeReport>>> readVolumesAsync,
        TimeSpan patience, TimeProvider time, CancellationToken cancellation)
    {
        var wait = new BoundedWait(patience, LookAgain, time);
        while (true)
        {
            var view = await MachineView.ReadAsync(control, cancellation);
            var survey = new MachineSurvey(view, await readVolumesAsync(cancellation), new EtcdReport(true, []));
            if (OldDiskRule.FindNeed(survey, former, acceptsLoss) is not { } need) return;
            if (!need.IsTemporary || !await wait.TryPauseAsync(cancellation)) throw OperationException.Conflict(need.Message);
        }
    }

    /// <summary>Does nothing if the record was taken or is being removed meanwhile.</summary>
    public Task ReplaceAsync(MachineRecord former, JoinRequest request, string key, CancellationToken cancellation) =>
        new MachineRecords(control).ChangeAsync(
            former.Name,
            found => found.Key != former.Key || found.State == MachineState.Leaving
                ? found
                : found with { Key = key, Maintenance = false, Location = request.Location ?? found.Location },
            cancellation);
}
