using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Members;
using Gateway.Replication.Quorum;

namespace Gateway.Tests.Cluster.Machines.Members;

/// <summary>
/// Clusters in a few characters. Machine <c>a3</c> is <c>a</c> with the nodes n1 to n3, and any other has one node of its own name.
/// Names that begin with w are witnesses. After a name, <c>!</c> is offline, <c>-</c> leaving, <c>+</c> joining and <c>~</c> in
/// maintenance. After a member, <c>*</c> makes it a witness, and <c>!</c> is a node that is down.
/// </summary>
internal static class Sketch
{
    public static MachineRecord Machine(string text) => new()
    {
        Name = NameOf(text),
        Address = "127.0.0.1",
        Port = MachinePorts.UsualFirst,
        Key = "00",
        Nodes = text is ['a', >= '1' and <= '9' and var count, ..]
            ? [.. Enumerable.Range(0, count - '0').Select(slot => new MachineNode($"n{slot + 1}", slot))]
            : [new MachineNode(NameOf(text), 0)],
        State = text.Contains('-') ? MachineState.Leaving : text.Contains('+') ? MachineState.Joining : MachineState.Member,
        Witness = text[0] == 'w',
        Maintenance = text.Contains('~'),
    };

    public static MachineView View(string machines, params VolumeRecord[] volumes) => new(
        [.. Words(machines).Select(Machine)],
        Words(machines).Where(text => !text.Contains('!')).Select(NameOf).ToHashSet(),
        volumes.Index().ToDictionary(volume => volume.Index == 0 ? "files" : $"v{volume.Index}", volume => volume.Item));

    public static VolumeMember[] Members(string members) =>
        [.. Words(members).Select(text => new VolumeMember(text.TrimEnd('*', '!'), 0) { Witness = text[0] == 'w' || text.Contains('*') })];

    public static VolumeRecord Volume(string members) => VolumeRecord.Of(Guid.Empty, Members(members), "", 2000);

    /// <summary>The nodes of the online machines, except for the members that are marked as down.</summary>
    public static HashSet<string> Up(MachineView view, string members = "") => view.Machines
        .Where(machine => view.Online.Contains(machine.Name)).SelectMany(machine => machine.Nodes).Select(node => node.Name)
        .Except(Words(members).Where(text => text.Contains('!')).Select(text => text.TrimEnd('*', '!'))).ToHashSet();

    public static string Text(IEnumerable<VolumeMember> members) =>
        string.Join(' ', members.Select(member => member.NodeId + (member.Witness != (member.NodeId[0] == 'w') ? "*" : "")));

    public static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static string NameOf(string text) => text[0] == 'a' ? "a" : text.TrimEnd('!', '-', '+', '~');
}
