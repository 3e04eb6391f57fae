using Gateway.Cluster.Machines.Etcd;
using Gateway.Cluster.Machines.Members;
using Gateway.Cluster.Reports;
using Gateway.Replication.Owner;
using Gateway.Replication.Quorum;

namespace Gateway.Tests.Cluster.Machines.Members;

/// <summary>A <see cref="Sketch"/> with one volume, which the first machine serves, and with the voters of etcd.</summary>
internal sealed record SketchedCluster(string Machines, string Members, string Voters)
{
    public static readonly NodeReport Up = new()
    {
        Id = "n",
        Address = "127.0.0.1:1",
        State = "up",
        MatchIndex = 1,
        CommittedIndex = 1,
        OwedSlices = 0,
        LastAnswerSeconds = 0,
        AvailableBytes = 1L << 30,
        DamageFound = 0,
        DamageRepaired = 0,
    };

    /// <summary>Gets the report of each node.</summary>
    public Func<NodeReport, NodeReport> Change { get; init; } = node => node;

    public VolumeRecord Volume { get; init; } = Sketch.Volume(Members);

    /// <summary>The node that lacks slices.</summary>
    public string Behind { get; init; } = "";

    public string Role { get; init; } = "owner";

    public MachineSurvey Survey()
    {
        var view = Sketch.View(Machines, Volume);
        var up = Sketch.Up(view, Members);
        var report = VolumeStatus.Starting("files").ToReport() with
        {
            Role = Role,
            State = "serving",
            Gateway = "a",
            TotalBytes = 1L << 31,
            AvailableBytes = 1L << 30,
            OwedSlices = Behind.Length,
            Nodes = [.. Volume.AllMembers().Select(member => NodeOf(member, up.Contains(member.NodeId)))],
            Change = Volume.NewMembers is not { } target ? null : new ChangeReport
            {
                Phase = "copying",
                Members = [.. target.Select(member => member.NodeId)],
                BytesLeft = 1,
                BytesPerSecond = 1,
                Reason = "",
            },
        };
        var voters = Sketch.Words(Voters).Select((name, at) => new EtcdPlace(name, EtcdRole.Voter, at == 0, view.Online.Contains(name))).ToList();
        return new MachineSurvey(view, [report], new EtcdReport(voters.Count(voter => voter.IsHealthy) > voters.Count / 2, voters));
    }

    public static StatusReport StatusOf(IReadOnlyList<VolumeReport> volumes) => new()
    {
        ClusterId = "",
        UptimeSeconds = 0,
        Volumes = volumes,
        Clients = new ClientsReport { Connections = 0, Mounts = [] },
        Rates = new RatesReport { Requests = 0, ReadBytes = 0, WrittenBytes = 0 },
        ResidentBytes = 0,
    };

    /// <summary>The same after all running gateways were asked.</summary>
    /// <param name="change">Gets the status of each standby.</param>
    public MachineSurvey Ask(Func<string, StatusReport, StatusReport?>? change = null)
    {
        var survey = Survey();
        var statuses =
            from machine in survey.View.Machines
            where !machine.Witness && survey.View.Online.Contains(machine.Name)
            let standby = StatusOf([survey.Reports[0] with { Role = "standby", Gateway = machine.Name, Owner = "a" }])
            let status = machine.Name == "a" ? StatusOf(survey.Reports) : change is null ? standby : change(machine.Name, standby)
            where status is not null
            select (machine.Name, status);
        return survey with { Gateways = statuses.ToDictionary() };
    }

    private NodeReport NodeOf(VolumeMember member, bool isUp) => Change(Up with
    {
        Id = member.NodeId,
        Role = member.Witness ? "witness" : "member",
        State = isUp ? "up" : "down",
        OwedSlices = member.NodeId == Behind ? 1 : 0,
    });
}
