using Gateway.Administration.Api.Files;
using Gateway.Administration.Api.Resources;
using Gateway.Identity.Users;
using Microsoft.AspNetCore.Http;

namespace Gateway.Administration.Api;

/// <summary>All operations of version 1. None may be removed.</summary>
internal static class Routes
{
    public static readonly Route[] All =
    [
        new Route("GET openapi.json", Role.None, "", "Get this document") { Answer = typeof(Stream) }
            .Does(call => Results.Stream(typeof(Routes).Assembly.GetManifestResourceStream("openapi.json")!, "application/json")
                .ExecuteAsync(call.Http)),
        .. SessionRoutes.All, .. TokenRoutes.All, .. ClusterRoutes.All, .. EventRoutes.All, .. UserRoutes.All,
        .. AccountRoutes.All, .. DomainAccountRoutes.All,
        .. DomainRoutes.All,
        .. MachineRoutes.All,
        .. LayoutRoutes.All,
        .. GroupRoutes.All, .. ShareRoutes.All, .. ExportRoutes.All, .. VolumeRoutes.All, .. UpkeepRoutes.All, .. HistoryRoutes.All,
        .. QuotaRoutes.All, .. FileRoutes.All, .. ClientRoutes.All, .. AuditRoutes.All, .. SettingRoutes.All,
        .. InvitationRoutes.All, .. AddressRoutes.All, .. PermissionRoutes.All, .. DiscoveryRoutes.All,
        .. ClaimRoutes.All, .. ClaimAccessRoutes.All, .. JobRoutes.All,
    ];
}
