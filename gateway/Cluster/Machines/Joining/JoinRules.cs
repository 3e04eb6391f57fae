using System.Net;
using Gateway.Cluster.Records;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>What a machine must meet to join. Refusals are <see cref="OperationException"/>s.</summary>
internal static class JoinRules
{
    /// <summary>Clocks give files their times, and decide when certificates and tokens expire.</summary>
    private static readonly TimeSpan ClockDifferenceMax = TimeSpan.FromSeconds(30);

    public static OperationException NameTaken(string name) => new(
        ErrorCode.AlreadyExists,
        $"the cluster already has a machine named '{name}': choose another name with --name, or, if this machine replaces it, "
        + $"first run nasgate machine remove {name} on another machine");

    /// <param name="inviter">The name of this machine.</param>
    public static void RequireCompatible(JoinRequest request, string inviter, DateTimeOffset now)
    {
        MachinePlace.Require(request.Name, request.Port);
        MachinePlace.RequireLocation(request.Location);
        if (request.Ports.Count > MachinePorts.Count || request.Ports.Any(port => port is < 1 or > IPEndPoint.MaxPort))
            throw OperationException.Invalid("the ports to check are invalid");

        if (request.Format < FormatNeed.Newest)
        {
            throw OperationException.Conflict(
                $"this machine has nasgate {PlainText.Of(FormatNeed.VersionOf(request.Format, request.Version))}, "
                + $"which is older than the cluster's {ProcessVersions.OwnVersion}: upgrade it first");
        }

        var ahead = request.Time - now;
        if (ahead.Duration() > ClockDifferenceMax)
        {
            throw OperationException.Conflict(
                $"the clock of this machine is {ahead.Duration().TotalSeconds:0} seconds {(ahead.Ticks > 0 ? "ahead of" : "behind")} "
                + $"that of {inviter}: synchronize both, for example with timedatectl set-ntp true");
        }
    }

    /// <summary>Checks that name and address are free, or belong to an interrupted join of the same key.</summary>
    /// <returns>The other machines.</returns>
    public static IReadOnlyList<MachineRecord> RequirePlace(
        JoinRequest request, string key, IPAddress address, IReadOnlyList<MachineRecord> all)
    {
        var before = all.FirstOrDefault(machine => machine.Key == key);
        if (before is not null && (before.Name, before.Address, before.Port, before.Witness)
            != (request.Name, address.ToString(), request.Port, request.Witness))
        {
            throw OperationException.Conflict(
                $"an interrupted join has added this machine with other options: repeat it with --name {before.Name} "
                + $"--address {before.Address} --port {before.Port}{(before.Witness ? " --witness" : ", without --witness")}");
        }

        var others = all.Where(machine => machine.Key != key).ToList();
        RequireFreePlace(request, address, others);
        return others;
    }

    private static void RequireFreePlace(JoinRequest request, IPAddress address, List<MachineRecord> others)
    {
        if (others.Any(other => other.Name.Equals(request.Name, StringComparison.OrdinalIgnoreCase))) throw NameTaken(request.Name);
        if (others.Count >= MachineRecords.MachinesMax) throw OperationException.LimitExceeded(MachineRecords.MachinesMax, "machines");

        // Several machines can share loopback, to try a cluster on one computer.
        var neighbour = others.FirstOrDefault(other => other.Address == address.ToString()
            && (!IPAddress.IsLoopback(address) || Math.Abs(other.Port - request.Port) < MachinePorts.Count));
        if (neighbour is not null)
        {
            throw OperationException.Conflict(
                $"{address} is the address of the machine {neighbour.Name}: run join on another machine, or, if this one replaces it, "
                + $"first run nasgate machine remove {neighbour.Name} on another machine");
        }
    }
}
