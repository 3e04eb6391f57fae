using Gateway.Administration.Api.Access;
using Gateway.FileSystem;
using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Files;

/// <summary>The files of a volume. The file system writes the audit records, as for the other protocols.</summary>
internal static class FileRoutes
{
    private static readonly TimeSpan FollowPatience = TimeSpan.FromSeconds(2);

    public static IEnumerable<Route> All =>
    [
        .. OfOwner.Concat(BrowsingRoutes.All).Select(route => route.AtOwner().Unaudited()),
        new Route("POST volumes/{volume}/tickets?path&at", Role.Viewer, "", "Create a code for one download, valid for a minute")
            .Unaudited().Shows(call => new Ticket(call.Api.Logons.Tickets.Make(call.Identity, Logons.PurposeOf("GET", call.Http.Request)))),
    ];

    private static IEnumerable<Route> OfOwner =>
    [
        new Route("GET volumes/{volume}/files?path&at&after&limit", Role.Viewer, "file list", "List a directory, or an earlier version")
            .Answers(Listings.ListAsync),
        new Route("DELETE volumes/{volume}/files?path&recursive", Role.Operator, "file remove", "Delete a file or a directory")
            .Does(call => Removal.RunAsync(FileVisit.Of(call), call["path"], call.Read("recursive", false))),
        new Route("POST volumes/{volume}/rename", Role.Operator, "file move", "Rename or move. Nothing is replaced")
            .Does<Rename>(RenameAsync),
        new Route("POST volumes/{volume}/directories?path", Role.Operator, "file mkdir", "Create a directory").Does(MakeDirectoryAsync),
        new Route("GET volumes/{volume}/content?path&at&ticket", Role.Viewer, "file get", "Download a file") { Answer = typeof(Stream) }
            .Does(Download.RunAsync),
        new Route("PUT volumes/{volume}/content?path&replace", Role.Operator, "file put", "Upload a file atomically")
        {
            Body = typeof(Stream),
        }.Does(Upload.RunAsync),
    ];

    private static async Task MakeDirectoryAsync(ApiCall call)
    {
        var visit = FileVisit.Of(call);
        var draft = visit.Draft(await visit.LocateAsync(call["path"]), InodeType.Directory);
        ApiException.Require((await visit.Tree.Inodes.MakeAsync(draft, visit.Caller, call.Aborted)).Status, call["path"]);
    }

    private static async Task RenameAsync(ApiCall call, Rename rename)
    {
        var visit = FileVisit.Of(call);
        var (from, to) = (await visit.LocateAsync(rename.From), await visit.LocateAsync(rename.To));
        var status = await visit.RenameAsync(from, visit.RequireMovable(from, rename.From), to, replace: false);
        ApiException.Require(status, status == FileStatus.Exists ? rename.To : rename.From);

        // The content of a large directory gets the ACL of its new place in the background.
        if (from.Present?.Type == InodeType.Directory)
            await Task.WhenAny(visit.Tree.Grants.FollowMovesAsync(), Task.Delay(FollowPatience, call.Gateway.Time, call.Aborted));
    }
}

/// <param name="Code">The value of <c>ticket</c> for one download.</param>
internal sealed record Ticket(string Code);

/// <param name="From">The old path.</param>
/// <param name="To">The new path.</param>
internal sealed record Rename(string From, string To);
