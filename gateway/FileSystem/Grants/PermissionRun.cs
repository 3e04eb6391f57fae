using Gateway.FileSystem.Changes;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Services;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;

namespace Gateway.FileSystem.Grants;

/// <summary>
/// Walks the tree of a job, and changes each inode. A directory is changed before it is listed, so what is created meanwhile inherits the
/// new permissions. One thread runs it; any may read <see cref="Progress"/>.
/// </summary>
internal sealed class PermissionRun(TreeServices tree, PermissionJob job)
{
    /// <summary>The inodes that are changed together, so that they share flushes of the journal.</summary>
    private const int Together = 256;

    /// <summary>Files beyond this that wait for their other hard links are kept as they are.</summary>
    private const int LinkedMax = 250_000;

    private readonly Dictionary<ulong, (Item First, long Seen)> _linked = [];
    private readonly HashSet<ulong> _excluded = [.. job.Excluded];
    private volatile PermissionProgress _progress = new(job);

    public PermissionProgress Progress => _progress;

    public void End(FileStatus outcome) => _progress = _progress with { Outcome = outcome };

    public async Task<FileStatus> RunAsync(CancellationToken cancellation)
    {
        var left = new Stack<(Item Directory, ulong Cookie)>();
        var top = new Item(job.Top, 0, job.Path, job.IsRecursive, IsPrivate: false) { FoundAs = FindTopFile() };
        var status = await ChangeAsync([top], left, cancellation);
        _progress = _progress with { Done = 1, Total = job.IsOfMove ? 0 : ListTree(cancellation).LongCount() };
        while (status == FileStatus.Ok && left.TryPop(out var place))
        {
            cancellation.ThrowIfCancellationRequested();
            var items = List(place.Directory, place.Cookie, out var count, out var next);
            if (count == Together) left.Push((place.Directory, next));
            status = await ChangeAsync(items, left, cancellation);
            _progress = _progress with { Done = _progress.Done + count, Total = Math.Max(_progress.Total, _progress.Done + count) };
        }

        foreach (var (first, _) in status == FileStatus.Ok ? _linked.Values.ToList() : []) Keep(first.Path, KeptReason.HardLink);
        return status;
    }

    /// <summary>The permissions of the top before and after the change; null if the job will fail.</summary>
    public (InodePermissions Before, InodePermissions After)? Preview()
    {
        if (Plan([new Item(job.Top, 0, job.Path, IsWalked: false, IsPrivate: false)], out var mutations) != FileStatus.Ok) return null;

        using var rows = tree.Store.OpenSnapshot();
        if (!InodeRows.TryGet(rows, job.Top, out var inode)) return null;

        var before = InodePermissions.Read(rows, job.Top.Number, inode);
        return mutations[0].Decide(rows, job.Top.Number, inode, before) is { } after ? (before, after) : null;
    }

    /// <summary>The same as lists.</summary>
    public (GrantList Before, GrantList After)? PreviewLists() =>
        Preview() is var (before, after) ? (before.ToList(tree.Sids), after.ToList(tree.Sids)) : null;

    /// <summary>The owner of each inode, if it depends on their groups whether users lose the right to write. Else nothing.</summary>
    public IEnumerable<uint> ListOwnersAtRisk(CancellationToken cancellation)
    {
        if (job.Owner is not null || PreviewLists() is not var (before, after)) return [];

        var isAtRisk = before.Trustees.Concat(after.Trustees).Any(one =>
            !job.Grants.Any(grant => grant is { Trustee.Kind: TrusteeKind.User, Level: not null } && grant.Trustee == one)
            && Writes(before.Find(one) ?? before.Find(Trustee.Everyone)) && !Writes(after.Find(one)));
        return isAtRisk ? ListTree(cancellation).Select(FindOwner).OfType<uint>() : [];

        uint? FindOwner(ulong number)
        {
            using var rows = tree.Store.OpenSnapshot();
            return InodeRows.TryGet(rows, number, out var inode) ? inode.Uid : null;
        }

        static bool Writes(uint? bits) => Grant.LevelOf(bits ?? 0) == AccessLevel.Write;
    }

    /// <summary>The top, and all inodes below it that the job does not leave out. It changes nothing.</summary>
    /// <param name="skips">Asked about each directory after it was returned. Null enters all.</param>
    public IEnumerable<ulong> ListTree(CancellationToken cancellation, Func<ulong, bool>? skips = null)
    {
        yield return job.Top.Number;

        var left = new Stack<(ulong Directory, ulong Cookie)>([(job.Top.Number, 0)]);
        while (job.IsRecursive && left.TryPop(out var place))
        {
            cancellation.ThrowIfCancellationRequested();
            List<NameLink> links;
            using (var rows = tree.Store.OpenSnapshot())
            {
                links = InodeRows.ListEntries(rows, place.Directory, Together, place.Cookie).ConvertAll(entry => entry.Link);
                if (links.Count == Together) left.Push((place.Directory, links[^1].Cookie + 1));
                links.RemoveAll(link => IsExcluded(rows, link));
            }

            foreach (var link in links)
            {
                yield return link.Inode;
                if (link.Type == InodeType.Directory && skips?.Invoke(link.Inode) != true) left.Push((link.Inode, 0));
            }
        }
    }

    // Claims are served on their own, like the directories of other shares.
    private bool IsExcluded(IRowReader rows, in NameLink link) =>
        _excluded.Contains(link.Inode) || (link.Type == InodeType.Directory && link.Inode == ClaimRows.Top(rows));

    private (ulong Directory, NameLink Link)? FindTopFile()
    {
        using var rows = tree.Store.OpenSnapshot();
        var (directory, link) = (0ul, new NameLink(InodeId.RootInode, 0, InodeType.Directory));
        foreach (var name in job.IsRecursive ? [] : PathNames.Split(job.Path))
        {
            if (!InodeRows.TryGetLink(rows, directory = link.Inode, name, out link)) return null;
        }

        return link.Type != InodeType.Directory && link.Inode == job.Top.Number ? (directory, link) : null;
    }

    private void Keep(string path, KeptReason reason) => _progress = _progress.Keep(path, reason);

    private List<Item> List(Item directory, ulong cookie, out int count, out ulong next)
    {
        using var rows = tree.Store.OpenSnapshot();
        var (entries, items) = (InodeRows.ListEntries(rows, directory.Id.Number, Together, cookie), new List<Item>());
        (count, next) = (entries.Count, entries.Count == 0 ? 0 : entries[^1].Link.Cookie + 1);
        foreach (var (name, link) in entries)
        {
            if (!InodeRows.TryGet(rows, link.Inode, out var inode)) continue;

            var (id, path) = (new InodeId(link.Inode, inode.Generation), InodePath.Join(directory.Path, name));
            var item = new Item(id, directory.Id.Number, path, inode.IsDirectory, directory.IsPrivate)
            {
                FoundAs = inode.IsDirectory ? null : (directory.Id.Number, link),
                Losers = directory.Losers,
            };
            if (IsExcluded(rows, link)) Keep(path, KeptReason.Share);
            else if (inode.IsDirectory || inode.Links == 1) items.Add(item);
            else if (Meet(item, inode.Links) is { } complete) items.Add(complete);
        }

        return items;
    }

    // A user could link a file of somebody else into the tree, and wait for an administrator to open it.
    private Item? Meet(Item link, long links)
    {
        if (_linked.Remove(link.Id.Number, out var known)) link = known.First with { IsPrivate = known.First.IsPrivate || link.IsPrivate };
        if (known.Seen + 1 >= links) return link;

        if (_linked.Count < LinkedMax) _linked[link.Id.Number] = (link, known.Seen + 1);
        else Keep(link.Path, KeptReason.HardLink);
        return null;
    }

    private async Task<FileStatus> ChangeAsync(List<Item> items, Stack<(Item, ulong)> left, CancellationToken cancellation)
    {
        var status = Plan(items, out var mutations);
        if (status != FileStatus.Ok) return status;

        foreach (var (item, mutation) in items.Zip(mutations)) mutation.FoundAs = item.FoundAs;
        var results = await Task.WhenAll(mutations.Select(mutation => tree.Mutations.RunAsync(mutation, cancellation).AsTask()));
        foreach (var (item, mutation, result) in items.Zip(mutations, results))
        {
            // Files come and go meanwhile.
            if (result.Status == FileStatus.Stale && item.Id != job.Top) continue;
            if (result.Status == FileStatus.TooManyLinks) Keep(item.Path, KeptReason.Full);
            else if (result.Status != FileStatus.Ok) return result.Status;
            else if (mutation.HasWithheld && !item.IsPrivate) Keep(item.Path, KeptReason.Private);

            if (item.IsWalked && !mutation.EndsWalk) left.Push((item with { IsPrivate = mutation.IsPrivate, Losers = mutation.Losers }, 0));
        }

        _progress = _progress with { Changed = _progress.Changed + mutations.Count(mutation => mutation.HasChanged) };
        return FileStatus.Ok;
    }

    private FileStatus Plan(List<Item> items, out List<GrantMutation> mutations)
    {
        var volume = tree.Mutations.Volume;
        if (job.Source is not { } moment)
        {
            mutations = items.ConvertAll(item => job.Inherits
                ? new FollowMutation(volume, item.Id, job)
                : new GrantMutation(volume, item.Id, job) { IsPrivate = item.IsPrivate, Losers = item.Losers });
            return FileStatus.Ok;
        }

        mutations = [];
        using var then = HistoricalRows.Open(tree.Store, new PointInTime(0, moment), out var isIncomplete);
        if (isIncomplete) return FileStatus.Unavailable;

        // Once the history has let go of the moment, everything would look new.
        if (Find(then, job.Top) is null) return FileStatus.NoEntry;

        mutations.AddRange(items.Select(item =>
            new RevertMutation(volume, item.Id, job, Find(then, item.Id), item.Directory) { IsPrivate = item.IsPrivate }));
        return FileStatus.Ok;
    }

    private static InodePermissions? Find(IRowReader rows, InodeId id) =>
        InodeRows.TryGet(rows, id, out var inode) ? InodePermissions.Read(rows, id.Number, inode) : null;

    /// <param name="IsPrivate">It is in a directory that has its own list.</param>
    private sealed record Item(InodeId Id, ulong Directory, string Path, bool IsWalked, bool IsPrivate)
    {
        /// <inheritdoc cref="GrantMutation.FoundAs"/>
        public (ulong Directory, NameLink Link)? FoundAs { get; init; }

        /// <inheritdoc cref="GrantMutation.Losers"/>
        public OwnLists? Losers { get; init; }
    }
}
