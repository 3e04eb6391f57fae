using Gateway.Administration.Operations.Grants;
using Gateway.FileSystem;
using Gateway.FileSystem.Grants;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.FileSystem.Trees;
using Gateway.Hosting;
using Gateway.Settings;

namespace Gateway.Administration.Operations.Sharing;

/// <summary>Changes the lists of shares in volumes that this gateway serves, and makes them a limit (ADR 56).</summary>
internal sealed class ShareListOperations(GatewayParts gateway)
{
    private readonly ShareOperations _shares = new(gateway);
    private readonly PermissionOperations _permissions = new(gateway);

    /// <summary>Fails as <see cref="UpdateAsync"/> would, and changes nothing.</summary>
    public async Task<AccessPreview> PreviewAsync(
        string volume, string name, ShareUpdate update, Func<ShareOptions, ShareOptions> change, CancellationToken cancellation)
    {
        var (review, tree, job) = await PlanAsync(volume, name, update, change, cancellation);
        var preview = await _permissions.PreviewAsync(volume, tree, job, cancellation) with { Removed = review.Removed };

        // Their entry says "read and write", which the share does not let them do.
        return review.Result.GuestWriteOnly
            ? preview with { Shifts = [.. preview.Shifts.Where(shift => shift.Name != Trustees.Guests)] }
            : preview;
    }

    /// <summary>Changes the ACL of a share together with its options.</summary>
    /// <remarks>Guests need both their entry and their option. So if this ends between the two, they have what both allow.</remarks>
    /// <param name="change">That of the options. It may be called several times.</param>
    public async Task<ShareUpdated> UpdateAsync(
        string volume, string name, ShareUpdate update, Func<ShareOptions, ShareOptions> change, CancellationToken cancellation)
    {
        var (_, tree, job) = await PlanAsync(volume, name, update, change, cancellation);
        var done = await _permissions.RunAsync(tree, job, marksUndo: true, cancellation);
        var (result, removed, warnings) = await _shares.ChangeAsync(name, one => update.ApplyTo(change(one)), CancellationToken.None);
        string[] unlimited = result.PerUser || tree.Security.Find(job.Top.Number) is not { Limit: ShareLimit.None }
            ? []
            : ["folders in it can give more than its ACL; nasgate share enforce ends that"];
        return new ShareUpdated(result, removed, [.. warnings, .. unlimited], done);
    }

    /// <summary>The shares whose list is not a limit yet, with what gives more than it.</summary>
    /// <param name="name">Asks about one share, also if its directory has only a mode. Empty for all that have a list.</param>
    public async Task<UnenforcedShares> ListUnenforcedAsync(string volume, string name, CancellationToken cancellation)
    {
        var ((tree, _), trustees) = (await OwnedFiles.RequireAsync(gateway, volume, cancellation), Trustees.Recall(gateway));
        var shares = name.Length == 0 ? await _shares.ListAsync(cancellation) : [await FindAsync(volume, name, cancellation)];
        var (found, goesOn) = (new List<UnenforcedShare>(), _permissions.BeginSurvey());
        foreach (var share in shares.Where(one => one.Volume == volume && one.Directory.Length > 0 && !one.PerUser))
        {
            var root = await RootWalk.FindAsync(tree, PathNames.Split(share.Directory), cancellation);
            if (root.Status == FileStatus.Unavailable) FileErrors.Require(root.Status, "/" + share.Directory);
            if (root.Status != FileStatus.Ok || root.Tree != tree) continue;
            if (tree.Security.Find(root.Inode.Number) is not { Limit: ShareLimit.None } top) continue;
            if (name.Length == 0 && top.Lists?.Default is null && top.Descriptor is null) continue;

            var (_, job) = await _permissions.PlanAsync(volume, "/" + share.Directory, isRecursive: true, cancellation);
            var callers = await ListCallersAsync(top.ToList(tree.Sids), cancellation);
            var wider = await Task.Run(() => new PermissionSurvey(tree, job, goesOn, cancellation).FindWider(callers), cancellation);
            var paths = wider.First.Select(one => new WiderPath(one.Path, NameOf(one.Detail, trustees)));
            var warnings = await new InnerShares(gateway, volume, tree).WarnAsync(job, cancellation);
            if (top.Uid != 0)
                warnings.Add($"root gets {job.Path} from {trustees.NameOf(Trustee.User(top.Uid))}, so that its ACL applies");
            found.Add(new UnenforcedShare(share.Name, [.. paths], wider.Count, wider.IsComplete, warnings));
        }

        return new UnenforcedShares(found);
    }

    /// <summary>Makes the ACL of a share a limit, and stores what follows it. No list changes, but root gets the top.</summary>
    public async Task<PermissionJobReport> EnforceAsync(string volume, string name, CancellationToken cancellation)
    {
        var share = await FindAsync(volume, name, cancellation);
        var (tree, job) = await _permissions.PlanAsync(volume, "/" + share.Directory, !share.PerUser, cancellation);
        return await _permissions.RunAsync(tree, job with { Limit = LimitOf(share), TakesTop = true }, marksUndo: true, cancellation);
    }

    public static ShareLimit LimitOf(ShareOptions share) => share.PerUser ? ShareLimit.PerUser : ShareLimit.ByList;

    private static void RequireDirectory(ShareOptions share, string volume)
    {
        if (share.Volume != volume) throw OperationException.Conflict($"share {share.Name} is in the volume {share.Volume}");
        if (share.Directory.Length == 0)
        {
            throw new OperationException(
                ErrorCode.Invalid, $"share {share.Name} is a whole volume", "name users for its directories, with nasgate share add");
        }
    }

    private static string NameOf(Caller caller, Trustees trustees) => trustees.NameOf(
        caller.Uid != uint.MaxValue ? Trustee.User(caller.Uid)
        : caller.Gid != uint.MaxValue ? Trustee.Group(caller.Gid) : Trustee.Everyone);

    private async Task<ShareOptions> FindAsync(string volume, string name, CancellationToken cancellation)
    {
        var share = await _shares.FindAsync(name, cancellation);
        RequireDirectory(share, volume);
        return share;
    }

    // The users of a domain cannot be listed, so each entry of the list stands for those whom it admits.
    private async Task<List<Caller>> ListCallersAsync(GrantList list, CancellationToken cancellation)
    {
        var callers = gateway.Users.Known.Newest.Users.Values.Select(user => user.ToCaller()).ToList();
        var own = callers.Select(caller => caller.Uid).ToHashSet();
        foreach (var (kind, id) in list.Entries.Select(entry => entry.Trustee))
        {
            if (kind != TrusteeKind.User) callers.Add(new Caller(uint.MaxValue, kind == TrusteeKind.Group ? id : uint.MaxValue));
            else if (!own.Contains(id))
                callers.Add((await gateway.Users.Lookup.FindUserAsync(id, cancellation))?.ToCaller() ?? new(id, id));
        }

        return callers;
    }

    private async Task<(SharingChange<ShareOptions> Review, FileTree Tree, PermissionJob Job)> PlanAsync(
        string volume, string name, ShareUpdate update, Func<ShareOptions, ShareOptions> change, CancellationToken cancellation)
    {
        var review = await _shares.PreviewAsync(name, one => update.ApplyTo(change(one)), cancellation);
        var share = review.Result;
        RequireDirectory(share, volume);
        if (share.PerUser && update.Read.Count > 0)
            throw OperationException.Invalid("each user has their own folder, so name who may write");

        var (tree, job) = await _permissions.PlanAsync(volume, "/" + share.Directory, update.ToPermissionChange(share), cancellation);
        return (review, tree, job);
    }
}
