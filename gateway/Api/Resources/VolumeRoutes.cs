using Gateway.Admin;
using Gateway.Operations;
using Gateway.Settings;
using Gateway.Users;

namespace Gateway.Api.Resources;

/// <summary>Volumes, their gateways and their nodes.</summary>
internal static class VolumeRoutes
{
    public static IEnumerable<Route> All =>
    [
        new Route("GET volumes", Role.Viewer, "volume list", "The volumes, as their owners see them")
            .Answers(async call => (await ClusterRoutes.SurveyAsync(call)).Volumes),
        new Route("POST volumes", Role.Administrator, "volume create", "Make a volume").Does<NewVolume>(CreateAsync),
        new Route("GET volumes/{volume}", Role.Viewer, "volume info", "One volume, with its nodes").AtOwner().Shows(Find),
        new Route("DELETE volumes/{volume}?force", Role.Administrator, "volume delete", "Delete a volume with all its files")
        {
            Place = call => call.Read("force", false) ? null : call.Owner,
            HintAtSilence = "--force deletes the volume without it",
        }.Does(call => AskAsync(call, Request(call, VolumeAction.Delete) with { Force = call.Read("force", false) })),
        new Route("GET volumes/{volume}/mounts?user&host", Role.Viewer, "volume mounts", "How each system mounts the volume")
            .AtOwner().Shows(MountLines.Of),
        new Route("POST volumes/{volume}/move", Role.Operator, "volume move", "Let another gateway serve the volume")
            .Does<Move>((call, move) => AskAsync(call, Request(call, VolumeAction.Move) with { Gateway = move.To })),
        new Route("POST volumes/{volume}/abandon", Role.Operator, "drill failover", "Let this gateway lose the volume as by a crash")
            .Does(call => AskAsync(call, Request(call, VolumeAction.Abandon))),
        new Route("POST volumes/{volume}/members", Role.Administrator, "node add", "Add, replace or drain a node, or cancel that")
            .AtOwner().Does<MemberChange>(ChangeMembersAsync),
    ];

    public static VolumeReport Find(ApiCall call) =>
        call.Api.Operations.Answers.Status().Volumes.FirstOrDefault(volume => volume.Name == call["volume"])
        ?? throw ApiException.Missing("volume", call["volume"]);

    public static VolumeRequest Request(ApiCall call, VolumeAction action) => new() { Action = action, Volume = call["volume"] };

    public static async Task<VolumeAnswer> AskAsync(ApiCall call, VolumeRequest request)
    {
        var answer = await call.Api.Operations.Answers.Volumes.TryAsync(request, call.Aborted);
        ApiException.Require(answer.Problem);
        return answer;
    }

    private static async Task CreateAsync(ApiCall call, NewVolume volume)
    {
        UserDirectory.RequireId(volume.Owner ?? 0, "uid");
        call.Subject = volume.Name;
        await AskAsync(call, new VolumeRequest { Action = VolumeAction.Create, Volume = volume.Name, Owner = volume.Owner });
    }

    private static async Task ChangeMembersAsync(ApiCall call, MemberChange change)
    {
        if ((change.Joins.Length > 0 || change.Address is not null) && !SettingParsers.NodeId(change.Joins, out _))
            throw ApiException.Invalid($"'{change.Joins}' is no name of a node");
        if (change.BytesPerSecond is < 1 << 20 or > 1L << 40) throw ApiException.Invalid("the rate is from 1 MiB to 1 TiB per second");

        call.Subject = change.Cancels ? "cancel" : $"joins '{change.Joins}', leaves '{change.Leaves}'";
        var request = new NodeChangeRequest
        {
            Volume = call["volume"],
            Joins = change.Joins,
            Address = change.Address,
            Witness = change.Witness,
            Leaves = change.Leaves,
            Cancels = change.Cancels,
            BytesPerSecond = change.BytesPerSecond,
        };
        ApiException.Require(await call.Api.Operations.Answers.Nodes.DoAsync(request, call.Aborted));
    }
}

/// <param name="Owner">The uid of the root directory; null for the gateway's default.</param>
internal sealed record NewVolume(string Name, uint? Owner = null);

/// <param name="To">The name of a gateway.</param>
internal sealed record Move(string To);
