using Gateway.FileSystem.Changes;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Jobs;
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
        var walk = new TreeWalk<Item>(Together);
        var top = new Item(job.Top, 0, job.Path, job.IsRecursive, IsPrivate: false) { FoundAs = FindTopFile() };
        var status = await ChangeAsync([top], walk, cancellation);
        _progress = _progress with { Done = 1, Total = job.IsOfMove ? 0 : ListTree(cancellation).LongCount() };
        while (status == FileStatus.Ok && ListNext(walk, out var count) is { } items)
        {
            cancellation.ThrowIfCancellationRequested();
            if (items.Count > 0) status = await ChangeAsync(items, walk, cancellation);
            _progress = _progress with { Done = _progress.Done + count, Total = Math.Max(_progress.Total, _progress.Done + count) };
        }

        foreach (var (first, _) in status == FileStatus.Ok ? _linked.Values.ToList() : []) Keep(first.Path, KeptReason.HardLink);
        return status;
    }

    /// <summary>A preview was null because it could not be worked out.</summary>
    public bool HasMissedPreview { get; private set; }

    /// <summary>The permissions of an inode before and after the change; null if the job will fail.</summary>
    /// <param name="below">Null for the top. What the directories above an inode pass down is not considered.</param>
    public (InodePermissions Before, InodePermissions After)? Preview(ulong? below = null)
    {
        var number = below ?? job.Top.Number;
        using var rows = tree.Store.OpenSnapshot();
        if (!InodeRows.TryGet(rows, number, out var inode)) return null;
        var item = new Item(new InodeId(number, inode.Generation), 0, job.Path, IsWalked: false, IsPrivate: false);
        if (below is null && item.Id != job.Top) return null;
        if (Plan([item], out var mutations) != FileStatus.Ok)
        {
            HasMissedPreview = true;
            return null;
        }

        var before = InodePermissions.Read(rows, number, inode);
        return mutations[0].Decide(rows, number, inode, before) is { } after ? (before, after) : null;
    }

    /// <summary>The same for the top, as lists.</summary>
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
        if (!job.IsRecursive) return [job.Top.Number];

        ulong claims;
        using (var rows = tree.Store.OpenSnapshot()) claims = ClaimRows.Top(rows);
        return TreeWalk.Below(job.Top.Number, tree.Store, null, one => !IsExcluded(one, claims) && skips?.Invoke(one) != true, cancellation)
            .Select(entry => entry.Link.Inode).Where(one => !IsExcluded(one, claims)).Prepend(job.Top.Number);
    }

    // Claims are served on their own, like the directories of other shares.
    private bool IsExcluded(ulong inode, ulong claims) => inode == claims || _excluded.Contains(inode);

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

    private List<Item>? ListNext(TreeWalk<Item> walk, out int count)
    {
        count = 0;
        using var rows = tree.Store.OpenSnapshot();
        if (walk.Next(rows) is not var (directory, entries)) return null;

        (count, var claims, var items) = (entries.Count, ClaimRows.Top(rows), new List<Item>());
        foreach (var (name, link) in entries)
        {
            if (!InodeRows.TryGet(rows, link.Inode, out var inode)) continue;

            var (id, path) = (new InodeId(link.Inode, inode.Generation), InodePath.Join(directory.Path, name));
            var item = new Item(id, directory.Id.Number, path, inode.IsDirectory, directory.IsPrivate)
            {
                FoundAs = inode.IsDirectory ? null : (directory.Id.Number, link),
                Losers = directory.Losers,
            };
            if (IsExcluded(link.Inode, claims)) Keep(path, KeptReason.Share);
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

    private async Task<FileStatus> ChangeAsync(List<Item> items, TreeWalk<Item> walk, CancellationToken cancellation)
    {
        var status = Plan(items, out var mutations);
        if (status != FileStatus.Ok) return status;

        foreach (var (item, mutation) in items.Zip(mutations)) mutation.FoundAs = item.FoundAs;
        var results = await Task.WhenAll(mutations.Select(mutation => tree.Mutations.RunAsync(mutation, cancellation).AsTask()));
        await Job.YieldThread();
        foreach (var (item, mutation, result) in items.Zip(mutations, results))
        {
            // Files come and go meanwhile.
            if (result.Status == FileStatus.Stale && item.Id != job.Top) continue;
            if (result.Status == FileStatus.TooManyLinks) Keep(item.Path, KeptReason.Full);
            else if (result.Status != FileStatus.Ok) return result.Status;
            else if (mutation.HasWithheld && !item.IsPrivate) Keep(item.Path, KeptReason.Private);

            if (item.IsWalked && !mutation.EndsWalk)
                walk.Enter(item.Id.Number, item with { IsPrivate = mutation.IsPrivate, Losers = mutation.Losers });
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

    /// <param name="IsPrivate">It is in a directory that has its own ACL.</param>
    private sealed record Item(InodeId Id, ulong Directory, string Path, bool IsWalked, bool IsPrivate)
    {
        /// <inheritdoc cref="GrantMutation.FoundAs"/>
        public (ulong Directory, NameLink Link)? FoundAs { get; init; }

        /// <inheritdoc cref="GrantMutation.Losers"/>
        public OwnLists? Losers { get; init; }
    }
}
