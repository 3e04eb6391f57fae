using Gateway.Administration.Operations.Claims;
using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Resources;

/// <summary>Claims and their snapshots. The token of the CSI driver allows all of these.</summary>
internal static class ClaimRoutes
{
    private const string Claim = "volumes/{volume}/claims/{name}";
    private const string Snapshot = "volumes/{volume}/claim-snapshots/{name}";

    public static IEnumerable<Route> All => OfClaims.Concat(OfSnapshots).Select(route => route.AtOwner().ForDriver());

    private static Route[] OfClaims =>
    [
        new Route("GET volumes/{volume}/claims?cursor&limit", Role.Viewer, "claim list", "List the claims by name")
            .Answers(call => call.Operations.Claims.ListAsync(
                call.RequireServedVolume(), call["cursor"], call.ReadLimit(ClaimOperations.PageMax, ClaimOperations.PageMax),
                call.Aborted)),
        new Route($"GET {Claim}", Role.Viewer, "claim show", "Get a claim")
            .Answers(call => call.Operations.Claims.GetAsync(call.RequireServedVolume(), call["name"], call.Aborted)),
        new Route($"PUT {Claim}", Role.Administrator, "claim add", "Create a claim. Repeat the request until the claim is ready")
            .Answers<ClaimSettings, ClaimReport>((call, settings) =>
                call.Operations.Claims.AddAsync(call.RequireServedVolume(), call["name"], settings, call.Aborted)),
        new Route($"PATCH {Claim}", Role.Administrator, "claim set", "Expand a claim, or change its limit on files")
            .Answers<ClaimChange, ClaimReport>((call, change) =>
                call.Operations.Claims.SetAsync(call.RequireServedVolume(), call["name"], change, call.Aborted)),
        new Route($"DELETE {Claim}", Role.Administrator, "claim remove", "Delete or archive a claim. Its snapshots stay")
            .Answers(call => call.Operations.Claims.RemoveAsync(call.RequireServedVolume(), call["name"], call.Aborted)),
    ];

    private static Route[] OfSnapshots =>
    [
        new Route("GET volumes/{volume}/claim-snapshots", Role.Viewer, "claim snapshot list", "List the snapshots of claims by name")
            .Answers(call => call.Operations.Claims.ListSnapshotsAsync(call.RequireServedVolume(), call.Aborted)),
        new Route($"GET {Snapshot}", Role.Viewer, "claim snapshot show", "Get the snapshot of a claim")
            .Answers(call => call.Operations.Claims.GetSnapshotAsync(call.RequireServedVolume(), call["name"], call.Aborted)),
        new Route($"PUT {Snapshot}", Role.Administrator, "claim snapshot add", "Take a snapshot of a claim, unless it exists")
            .Answers<NewClaimSnapshot, ClaimSnapshotReport>((call, wanted) =>
                call.Operations.Claims.AddSnapshotAsync(call.RequireServedVolume(), call["name"], wanted.Claim, call.Aborted)),
        new Route($"DELETE {Snapshot}", Role.Administrator, "claim snapshot remove", "Delete the snapshot of a claim")
            .Does(call => call.Operations.Claims.RemoveSnapshotAsync(call.RequireServedVolume(), call["name"], call.Aborted)),
    ];
}

/// <param name="Claim">The name of the claim.</param>
internal sealed record NewClaimSnapshot(string Claim);
