using Gateway.Admin;
using Gateway.Machines.Etcd;
using Gateway.Machines.Members;
using Gateway.Replication.Owner;
using Gateway.Replication.Quorum;

namespace Gateway.Tests.Machines.Members;

/// <summary>A <see cref="Sketch"/> with one volume, which the first machine serves, and with the voters of etcd.</summary>
internal sealed record SketchedCluster(string Machines, string Members, string Voters)
{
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

    private NodeReport NodeOf(VolumeMember member, bool isUp) => new()
    {
        Id = member.NodeId,
        Address = "127.0.0.1:1",
        Role = member.Witness ? "witness" : "member",
        State = isUp ? "up" : "down",
        MatchIndex = 1,
        CommittedIndex = 1,
        OwedSlices = member.NodeId == Behind ? 1 : 0,
        LastAnswerSeconds = 0,
        AvailableBytes = 1,
        DamageFound = 0,
        DamageRepaired = 0,
    };
}
