using Gateway.Administration.Api.Files;
using Gateway.Administration.Operations.Grants;
using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Resources;

/// <summary>The permissions of files and directories.</summary>
internal static class PermissionRoutes
{
    public static IEnumerable<Route> All => OfOwner.Select(route => route.AtOwner());

    private static IEnumerable<Route> OfOwner =>
    [
        new Route("GET volumes/{volume}/permissions?path", Role.Viewer, "permission show", "Show who may use a file or directory")
            .Answers(ShowAsync),
        new Route("PATCH volumes/{volume}/permissions?path", Role.Administrator, "permission set", "Change the permissions that are named")
            .Answers<PermissionChange, PermissionJobReport>(ChangeAsync),
        new Route("POST volumes/{volume}/permissions/preview?path", Role.Administrator, "permission set", "Preview a change of permissions")
            .Unaudited().Answers<PermissionChange, AccessPreview>((call, change) =>
                call.Operations.Permissions.PreviewAsync(call.RequireServedVolume(), call["path"], change, call.Aborted)),
        new Route(
            "POST volumes/{volume}/permissions/restore/preview?path", Role.Administrator, "permission restore",
            "Preview a restore of permissions")
            .Unaudited().Answers<PermissionRestore, AccessPreview>(PreviewAsync),
        new Route("POST volumes/{volume}/permissions/restore?path", Role.Administrator, "permission restore", "Restore earlier permissions")
            .Answers<PermissionRestore, PermissionJobReport>((call, restore) => call.Operations.Permissions.RestoreAsync(
                call.RequireServedVolume(), call["path"], restore, RestoreRoutes.SecondOf(call, restore.At), call.Aborted)),
        new Route("GET volumes/{volume}/permissions/jobs", Role.Administrator, "permission list", "List the last changes of permissions")
            .Answers(call => call.Operations.Permissions.ListAsync(call.RequireServedVolume(), call.Aborted)),
        new Route("GET volumes/{volume}/access?path&user", Role.Administrator, "permission explain", "Explain what a user may do there")
            .Answers(call =>
                AccessExplanation.RunAsync(call.Gateway, call.RequireServedVolume(), call["path"], call["user"], call.Aborted)),
    ];

    private static async Task<PermissionReport> ShowAsync(ApiCall call)
    {
        var (visit, path) = (FileVisit.Of(call), call["path"].Length == 0 ? "/" : call["path"]);
        var inode = (await visit.FindAsync(path)).Inode;
        return await PermissionReport.ReadAsync(visit.Tree, inode, path, Trustees.Recall(call.Gateway), call.Aborted);
    }

    private static async Task<AccessPreview> PreviewAsync(ApiCall call, PermissionRestore restore)
    {
        var (operations, volume) = (call.Operations.Permissions, call.RequireServedVolume());
        var (tree, job) = await operations.PlanAsync(volume, call["path"], restore, RestoreRoutes.SecondOf(call, restore.At), call.Aborted);
        return await operations.PreviewAsync(volume, tree, job, call.Aborted);
    }

    private static Task<PermissionJobReport> ChangeAsync(ApiCall call, PermissionChange change)
    {
        call.Subject = change.Describe();
        return call.Operations.Permissions.ChangeAsync(call.RequireServedVolume(), call["path"], change, call.Aborted);
    }
}
