using System.Net;
using Gateway.Cluster.Machines.Failures;
using Gateway.Cluster.Reports;
using Gateway.Network.Sockets;
using Gateway.Settings;

namespace Gateway.Cluster.Alerts;

/// <summary>Describes which failures a healthy cluster tolerates. Machines are identified by their addresses.</summary>
internal static class Tolerance
{
    private const string ThisMachine = "localhost";

    /// <param name="gateways">The host of each running gateway; null if it cannot be reached from elsewhere.</param>
    public static string Describe(IReadOnlyList<VolumeReport> volumes, IReadOnlyList<string?> gateways)
    {
        var copies = volumes.Min(volume => volume.Nodes.Count(node => node.Role == "member"));
        var spare = volumes.Min(volume => NodeFailures.Count(volume));
        var tolerance = spare > 0 ? $"Tolerates {spare} failure{(spare == 1 ? "" : "s")}." : "Cannot tolerate a node failure.";
        var nodes = volumes.Any(volume => volume.Layout is not null)
            ? $"The files are spread over the nodes. {tolerance}"
            : $"Every file is on {copies} node{(copies == 1 ? "" : "s")}. {tolerance}";
        if (volumes.All(volume => volume.Nodes.All(node => MachineOf(node) == ThisMachine)))
            return $"{nodes} All nodes are on this machine.{DescribeDisks(volumes)}";

        var shared = spare > 0 && volumes.Any(DependsOnOneMachine)
            ? " However, too many nodes share one machine, which is a single point of failure."
            : "";
        var gateway = gateways.Count < 2 ? "There is only one gateway, which is a single point of failure."
            : gateways.All(host => host is not null) && gateways.DistinctBy(host => MachineOf(host!)).Count() == 1
                ? "All gateways share one machine, which is a single point of failure."
            : "If a gateway fails, another takes over.";
        return $"{nodes}{shared} {gateway}";
    }

    private static string DescribeDisks(IReadOnlyList<VolumeReport> volumes)
    {
        if (volumes.Any(volume => volume.Disks == 1)) return " They share one disk, and the files do not survive its loss.";
        if (volumes.Any(volume => volume.Layout is not { IsCurrent: true, Domain: "disk" })) return "";

        var survives = volumes.Min(volume => Math.Min(volume.Layout!.Survives, volume.Layout.JournalSurvives));
        return survives > 0 ? $" The files survive the loss of {CountText.Format(survives, "disk")}."
            : volumes.Any(volume => volume.Disks < 3) ? " To survive the loss of any disk, they need a third: nasgate disk add"
            : " The files do not survive the loss of a disk yet: see nasgate volume show";
    }

    private static bool DependsOnOneMachine(VolumeReport volume) => !NodeFailures.SurvivesHost(
        volume, node => volume.Layout?.Nodes.FirstOrDefault(stored => stored.Id == node.Id)?.Location ?? MachineOf(node));

    private static string MachineOf(NodeReport node) => node.Address == NodeReport.InProcess
        ? ThisMachine
        : MachineOf(HostPort.TryParse(node.Address, out var at) ? at.Host : node.Address);

    private static string MachineOf(string host) =>
        IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address) ? ThisMachine : host;
}
