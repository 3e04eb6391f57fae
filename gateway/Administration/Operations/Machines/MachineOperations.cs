using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Members;
using Gateway.Cluster.Reports;
using Gateway.Hosting.Serving;
using Gateway.Replication.Control;
using Gateway.Settings;

namespace Gateway.Administration.Operations.Machines;

/// <summary>Lists and removes machines, and puts them into maintenance.</summary>
/// <remarks>The operations only change a machine's record; volumes and etcd follow in the background.</remarks>
internal sealed class MachineOperations(IControlPlane control, KnownMachines machines, GatewayOptions options, TimeProvider time)
{
    private readonly MachineRecords _records = new(control);

    /// <summary>From memory, so that it works while the control plane is unreachable.</summary>
    public MachineList List(GatewayReports reports)
    {
        var survey = machines.Survey(reports.Volumes) with { Gateways = reports.Statuses };
        if (survey.View.Machines.Count > 0) return new MachineListing(survey).List(options.Name);

        // Only nasgate up has a gateway that is given no nodes and no etcd.
        return options is { Nodes.Count: 0, UsesEtcd: false }
            ? MachineListing.ListAlone(Environment.MachineName, OwnAddress.Of(options).Host, reports.Volumes)
            : new MachineList("This cluster was not built with nasgate join. See nasgate gateway list and node list.", 0, false, []);
    }

    /// <summary>The same, but it asks the members of etcd before it promises anything. Their state in memory is seconds old.</summary>
    public async Task<MachineList> ListAsync(GatewayReports reports, CancellationToken cancellation)
    {
        var list = List(reports);
        if (list.Tolerates == 0) return list;

        var etcd = await machines.Etcd.ReadAsync(cancellation);
        var survey = machines.Survey(reports.Volumes) with { Etcd = etcd, Gateways = reports.Statuses };
        return new MachineListing(survey).List(options.Name);
    }

    /// <summary>Says what <see cref="RemoveAsync"/> would do, or fails as that would.</summary>
    public async Task<RemovalPlan> PlanRemovalAsync(string name, Func<Task<GatewayReports>> gather, CancellationToken cancellation)
    {
        var machine = await FindAsync(name, cancellation);
        return await CheckAsync(gather, survey => new MachineChecks(survey).PlanRemoval(machine), cancellation);
    }

    /// <summary>Begins the removal. The machine stays in the list until its copies and its vote have moved.</summary>
    public async Task RemoveAsync(string name, Func<Task<GatewayReports>> gather, CancellationToken cancellation)
    {
        var machine = await FindAsync(name, cancellation);
        if (machine.State == MachineState.Leaving) return;

        await CheckAsync(gather, survey => new MachineChecks(survey).PlanRemoval(machine), cancellation);
        await ChangeAsync(machine, record => record with { State = MachineState.Leaving }, cancellation);

        // Two requests at the same time may each have counted on the machine of the other.
        var all = await _records.ListAsync(CancellationToken.None);
        if (all.Any(other => other is { State: MachineState.Member, Witness: false })) return;

        await ChangeAsync(machine, record => record with { State = machine.State }, CancellationToken.None);
        throw OperationException.Conflict($"cannot remove {name}: the other machines are being removed");
    }

    public async Task BeginMaintenanceAsync(string name, Func<Task<GatewayReports>> gather, CancellationToken cancellation)
    {
        var machine = await FindAsync(name, cancellation);
        if (machine.State != MachineState.Member)
            throw OperationException.Conflict($"{name} is {(machine.State == MachineState.Joining ? "still joining" : "being removed")}");

        var passed = await CheckAsync(gather, RequireSurvival, cancellation);
        await ChangeAsync(machine, record => record with { Maintenance = true }, cancellation);
        if (machine.Maintenance) return;

        // As above: the other request may have been written in between. etcd is not asked again, as this change moves its leader.
        var view = await MachineView.ReadAsync(control, CancellationToken.None);
        try
        {
            RequireSurvival(passed with { View = view });
        }
        catch (OperationException)
        {
            await ChangeAsync(machine, record => record with { Maintenance = false }, CancellationToken.None);
            throw;
        }

        MachineSurvey RequireSurvival(MachineSurvey survey)
        {
            new MachineChecks(survey).RequireSurvivalWithout(machine);
            return survey;
        }
    }

    public async Task EndMaintenanceAsync(string name, CancellationToken cancellation) =>
        await ChangeAsync(await FindAsync(name, cancellation), record => record with { Maintenance = false }, cancellation);

    // Leaves alone a later machine of the same name.
    private async Task ChangeAsync(MachineRecord machine, Func<MachineRecord, MachineRecord> change, CancellationToken cancellation)
    {
        var changed = await _records.ChangeAsync(machine.Name, found => found.Key == machine.Key ? change(found) : found, cancellation);
        if (changed?.Key != machine.Key) throw OperationException.NotFound("machine", machine.Name);
    }

    private async Task<MachineRecord> FindAsync(string name, CancellationToken cancellation)
    {
        var view = await MachineView.ReadAsync(control, cancellation);
        return view.Machines.Count == 0
            ? throw OperationException.Conflict("no machine has joined this one", "machines are added with nasgate invite")
            : view.Find(name) ?? throw (view.MachineOf(name) is { } host
                ? new OperationException(ErrorCode.NotFound, $"'{name}' is not a machine, but a node on {host.Name}")
                : OperationException.NotFound("machine", name));
    }

    private Task<T> CheckAsync<T>(Func<Task<GatewayReports>> gather, Func<MachineSurvey, T> check, CancellationToken cancellation)
    {
        return OwnerChange.WaitOutAsync(SurveyAsync, check, time, cancellation);

        async Task<MachineSurvey> SurveyAsync()
        {
            var reports = await gather();
            var view = await MachineView.ReadAsync(control, cancellation);
            return new MachineSurvey(view, reports.Volumes, await machines.Etcd.ReadAsync(cancellation)) { Gateways = reports.Statuses };
        }
    }
}

/// <param name="Volumes">As their owners see them.</param>
/// <param name="Statuses">Of the gateways that have answered, by name.</param>
internal sealed record GatewayReports(IReadOnlyList<VolumeReport> Volumes, IReadOnlyDictionary<string, StatusReport> Statuses);
