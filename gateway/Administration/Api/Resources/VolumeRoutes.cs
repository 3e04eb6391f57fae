using System.Text.Json.Serialization;
using Gateway.Administration.Operations.Volumes;
using Gateway.Cluster.Reports;
using Gateway.Identity.Users;
using Gateway.Settings;

namespace Gateway.Administration.Api.Resources;

/// <summary>Volumes, their gateways and their nodes.</summary>
internal static class VolumeRoutes
{
    public static IEnumerable<Route> All =>
    [
        new Route("GET volumes", Role.Viewer, "volume list", "List the volumes, as their owners see them")
            .Answers(async call => (await ClusterRoutes.SurveyAsync(call)).Volumes),
        new Route("POST volumes", Role.Administrator, "volume add", "Create a volume").Does<NewVolume>(AddAsync).FailsWith409(),
        new Route("GET volumes/{volume}", Role.Viewer, "volume show", "Get a volume, with its nodes").AtOwner().Shows(Find),
        new Route("DELETE volumes/{volume}?force", Role.Administrator, "volume remove", "Delete a volume with all its files")
        {
            Place = call => call.Read("force", false) ? null : call.Owner,
            HintIfUnreachable = "--force deletes the volume without it",
        }.Does(call => call.Operations.Volumes.RemoveAsync(call["volume"], call.Read("force", false), call.Aborted)).FailsWith409(),
        new Route("GET volumes/{volume}/mounts?user&host", Role.Viewer, "volume mounts", "Get the mount commands for each system")
            .AtOwner().Shows(MountLines.Of),
        new Route("POST volumes/{volume}/move", Role.Operator, "volume move", "Move the volume to another gateway")
            .Does<Move>((call, move) => call.Operations.Volumes.MoveAsync(call["volume"], move.To, call.Aborted)).FailsWith409(),
        new Route("DELETE volumes/{volume}/preferred-gateway", Role.Operator, "volume unpin", "Clear the volume's preferred gateway")
            .Does(call => call.Operations.Volumes.UnpinAsync(call["volume"], call.Aborted)),
        new Route("POST volumes/{volume}/stop?force", Role.Administrator, "volume stop", "Close the volume to all clients").AtOwner()
            .Does(call => call.Operations.VolumeStops.StopAsync(call["volume"], call.Read("force", false), call.Aborted)),
        new Route("POST volumes/{volume}/start", Role.Administrator, "volume start", "Open a stopped volume to its clients again").AtOwner()
            .Does(call => call.Operations.VolumeStops.StartAsync(call["volume"], call.Aborted)),
        new Route("POST volumes/{volume}/abandon", Role.Operator, "drill failover", "Drop the volume as if this gateway had crashed")
            .Does(call => call.Operations.Volumes.AbandonAsync(call["volume"], call.Aborted)).FailsWith409(),
        new Route("POST volumes/{volume}/members", Role.Administrator, "node add", "Add, replace or drain a node, or cancel that")
            .AtOwner().Does<MemberChange>(ChangeMembersAsync).FailsWith409(),
    ];

    public static VolumeReport Find(ApiCall call) =>
        call.Operations.Status.Get().Volumes.FirstOrDefault(volume => volume.Name == call["volume"])
        ?? throw ApiException.MissingVolume(call["volume"]);

    private static Task AddAsync(ApiCall call, NewVolume volume)
    {
        UserDirectory.RequireId(volume.Owner ?? 0, "uid");
        call.Subject = volume.Name;
        return call.Operations.Volumes.AddAsync(volume.Name, volume.Owner, call.Aborted, volume.Force);
    }

    public static void RequireRate(long? bytesPerSecond)
    {
        if (bytesPerSecond is < 1 << 20 or > 1L << 40) throw ApiException.Invalid("the rate must be from 1 MiB to 1 TiB per second");
    }

    private static Task ChangeMembersAsync(ApiCall call, MemberChange change)
    {
        if ((change.Joins.Length > 0 || change.Address is not null) && !SettingParsers.NodeId(change.Joins, out _))
            throw ApiException.Invalid($"'{change.Joins}' is not a valid node name");
        RequireRate(change.BytesPerSecond);

        call.Subject = change.Cancels ? "cancel" : $"joins '{change.Joins}', leaves '{change.Leaves}'";
        return call.Operations.Nodes.ChangeAsync(call["volume"], change, call.Aborted);
    }
}

/// <param name="Name">The name of the volume.</param>
/// <param name="Owner">The uid that owns the root directory. Null for the gateway's default.</param>
/// <param name="Force">
/// Create it even if the nodes have only volumes that the control plane does not know. Left out unless it is set, because older gateways do
/// not know it.
/// </param>
internal sealed record NewVolume(
    string Name, uint? Owner = null, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool Force = false);

/// <param name="To">The name of the gateway that is to serve the volume.</param>
internal sealed record Move(string To);
