using Gateway.FileSystem.Opens;

namespace Gateway.FileSystem.Restores;

/// <summary>
/// Keeps the opens of a volume consistent during a restore. An open of a file that is replaced or removed is closed. Otherwise its writes
/// would succeed, and go to an unreachable file.
/// </summary>
internal sealed class RestoredOpens(OpenTable table)
{
    private readonly HashSet<InodeId> _unlinked = [];
    private readonly HashSet<InodeId> _changed = [];
    private readonly Dictionary<InodeId, (InodeId Directory, byte[] Name)> _moved = [];

    /// <summary>Makes clients flush their cached writes of an inode, and of the files below it.</summary>
    public Task CollectWritesAsync(InodeId top, CancellationToken cancellation) => Task.WhenAll(table.All()
        .Where(open => open.File == top || table.Names.IsWithin(open.Directory, top))
        .Select(open => open.File).Distinct().ToList()
        .Select(file => table.YieldAsync(file, CachingUse.Read, cancellation).AsTask()));

    /// <summary>Breaks all caching of inodes that will lose a name.</summary>
    public async ValueTask YieldAsync(IEnumerable<PresentInode> inodes, CancellationToken cancellation) => await Task.WhenAll(inodes
        .Select(present => new InodeId(present.Number, present.Version.Inode.Generation)).Where(table.IsOpen)
        .Select(async inode =>
        {
            await table.YieldAsync(inode, CachingUse.Write, cancellation);
            await table.YieldAsync(inode, CachingUse.Unname, cancellation);
        }));

    /// <summary>False while an open does not share its deletion. Handles that a client only caches are given up first.</summary>
    public async ValueTask<bool> MayReplaceAsync(PresentInode present, CancellationToken cancellation)
    {
        var inode = new InodeId(present.Number, present.Version.Inode.Generation);
        if (!table.MayBeReplaced(inode)) await table.YieldAsync(inode, CachingUse.Unname, cancellation);
        return table.MayBeReplaced(inode);
    }

    /// <summary>In the sequencer. An inode has lost a name. It may yet be opened before the commit.</summary>
    public void NoteUnlinked(InodeId inode) => _unlinked.Add(inode);

    /// <summary>In the sequencer. The entries of a directory have changed.</summary>
    public void NoteChanged(InodeId directory) => _changed.Add(directory);

    /// <summary>In the sequencer. A directory was moved.</summary>
    public void NoteMoved(InodeId inode, InodeId directory, byte[] name) => _moved[inode] = (directory, name);

    /// <summary>Call when a mutation is committed.</summary>
    public async Task FollowAsync()
    {
        foreach (var open in _unlinked.Count + _moved.Count == 0 ? [] : table.All().ToList())
        {
            if (_moved.TryGetValue(open.File, out var place))
            {
                open.Names.MoveTo(place.Directory, place.Name);
            }
            else if (_unlinked.Contains(open.File) && !table.Names.IsNamed(open.Directory, open.Name.Span, open.File))
            {
                await open.CloseAsync();
                open.Holder.Closed(open);
            }
        }

        foreach (var inode in _unlinked.Where(table.Leased.Table.IsOpen))
        {
            // An open of NFSv4 has no name. If it cannot be ended, the volume is lost, and the next step of the restore fails too.
            if (await table.Tree.Attributes.GetAsync(inode) is { Status: FileStatus.Ok, Attributes.Links: 0 })
                await table.Leased.EndAsync(table.Leased.Table.List(inode.Number, _ => true));
        }

        foreach (var directory in _changed) table.BreakDirectory(directory, null);
        _unlinked.Clear();
        _changed.Clear();
        _moved.Clear();
    }
}
