using Gateway.FileSystem.Changes;

namespace Gateway.FileSystem.Opens;

public sealed partial class OpenTable
{
    /// <summary>
    /// Call before a file is renamed or marked for deletion through an open. Other clients close the opens that they only cache, or
    /// acknowledge the break and keep them (MS-FSA 2.1.4.12, HANDLE caching).
    /// </summary>
    /// <param name="pending">Called before this waits.</param>
    /// <returns>Closed when the open itself was closed meanwhile, Cancelled when the wait was cancelled.</returns>
    internal ValueTask<FileStatus> YieldHandlesAsync(Open by, Action? pending, CancellationToken cancellation) =>
        YieldHandlesAsync(by.File, by, by, pending, cancellation);

    /// <summary>The same for a file that a rename through an open will replace.</summary>
    internal ValueTask<FileStatus> YieldHandlesAsync(
        InodeId file, Open by, Action? pending, CancellationToken cancellation) =>
        YieldHandlesAsync(file, by, null, pending, cancellation);

    /// <summary>The same for everything below a directory that is renamed through an open.</summary>
    /// <param name="sparesOwn">True to skip the files that only the renaming client has open.</param>
    internal async ValueTask<FileStatus> YieldHandlesBelowAsync(Open by, bool sparesOwn, Action? pending, CancellationToken cancellation)
    {
        var files = OpensBelow(by.File).Where(open => !sparesOwn || open.Client != by.Client).Select(open => open.Content.File).ToHashSet();

        // Send all breaks before waiting for any, so that the timeouts of unresponsive clients do not add up.
        foreach (var file in files)
        {
            var breaks = new BreakList();
            lock (file.Sync)
            {
                foreach (var content in file.Contents) Break(content, null, LeaseState.Handle, LeaseState.Handle, breaks);
            }

            await breaks.SendAsync();
        }

        foreach (var file in files)
        {
            var status = await YieldHandlesAsync(file.Inode, by, pending, cancellation);
            if (status != FileStatus.Ok) return status;
        }

        return FileStatus.Ok;
    }

    /// <inheritdoc/>
    public ValueTask YieldAsync(InodeId inode, CachingUse use, CancellationToken cancellation)
    {
        // NFS cannot name streams, so the inode is a file.
        if (Find(inode) is not { } entry) return ValueTask.CompletedTask;

        if (use == CachingUse.Write) ShowWriteTime(entry);
        var (broken, awaited) = use switch
        {
            CachingUse.Read => (LeaseState.Write, LeaseState.Write),
            CachingUse.Write => (LeaseState.All, LeaseState.Write),
            _ => (LeaseState.Write | LeaseState.Handle, LeaseState.Write | LeaseState.Handle),
        };
        return YieldAsync(entry, null, broken, awaited, null, cancellation);
    }

    /// <inheritdoc/>
    public ValueTask YieldNameAsync(InodeId directory, byte[] name, CancellationToken cancellation) =>
        Names.Find(directory, name) is { } inode
            ? YieldAsync(inode, CachingUse.Unname, cancellation)
            : ValueTask.CompletedTask;

    /// <summary>
    /// Call when the entries of a directory, or the attributes of one, have changed. Clients that cache the directory read it again, except
    /// the client whose directory lease covers the change (MS-SMB2 3.3.4.7, ParentLeaseKey).
    /// </summary>
    internal void BreakDirectory(InodeId directory, Open? by)
    {
        if (Find(directory) is not { } entry) return;

        BreakList? breaks = null;
        lock (entry.Sync)
        {
            if (entry.Find(directory) is not { } content) return;
            foreach (var lease in content.Leases)
            {
                var own = by?.Caching.Lease is { ParentKey: { } parent } && parent == lease.Key && by.Client == lease.Client;
                if (!own && lease.State != LeaseState.None) lease.Break(LeaseState.None, breaks ??= new BreakList());
            }
        }

        breaks?.Send();
    }

    /// <summary>Takes all caching from all clients, without waiting for acknowledgements.</summary>
    internal async Task BreakAllAsync()
    {
        foreach (var entry in _files.Values) await BreakAllAsync(entry);
    }

    ValueTask IOpenFiles.BreakFileAsync(InodeId file) => Find(file) is { } entry ? BreakAllAsync(entry) : ValueTask.CompletedTask;

    void IOpenFiles.BreakDirectory(InodeId directory) => BreakDirectory(directory, null);

    void IOpenFiles.BreakParent(InodeId inode)
    {
        if (Count != 0 && Names.FindDirectoryOf(inode) is { } number && _files.TryGetValue(number, out var directory))
            BreakDirectory(directory.Inode, null);
    }

    private static ValueTask BreakAllAsync(OpenedFile entry)
    {
        var breaks = new BreakList();
        lock (entry.Sync)
        {
            foreach (var content in entry.Contents) Break(content, null, LeaseState.All, LeaseState.None, breaks);
        }

        return breaks.SendAsync();
    }

    private async ValueTask<FileStatus> YieldHandlesAsync(
        InodeId file, Open by, Open? spared, Action? pending, CancellationToken cancellation)
    {
        if (Find(file) is not { } entry) return FileStatus.Ok;
        try
        {
            await YieldAsync(entry, spared, LeaseState.Handle, LeaseState.Handle, pending, cancellation);
        }
        catch (OperationCanceledException)
        {
            return FileStatus.Cancelled;
        }

        return by.IsClosed ? FileStatus.Closed : FileStatus.Ok;
    }

    private static async ValueTask YieldAsync(
        OpenedFile entry, Open? by, LeaseState broken, LeaseState awaited, Action? pending,
        CancellationToken cancellation)
    {
        for (; ; )
        {
            var breaks = new BreakList();
            var waits = new List<Task>();
            lock (entry.Sync)
            {
                foreach (var content in entry.Contents)
                {
                    // Data belongs to one content, names belong to all.
                    if (content.IsStream && (awaited & LeaseState.Handle) == 0) continue;
                    if (Break(content, by, broken, awaited, breaks)) waits.Add(content.WhenChanged());
                }
            }

            var again = breaks.EndsOpens;
            await breaks.SendAsync();
            if (!again && (waits.Count == 0 || by is { IsClosed: true })) return;
            if (again || waits.Exists(wait => wait.IsCompleted)) continue;

            pending?.Invoke();
            await Task.WhenAny(waits).WaitAsync(cancellation);
        }
    }

    private static bool Break(
        OpenedContent content, Open? by, LeaseState broken, LeaseState awaited, BreakList breaks)
    {
        var waits = false;
        foreach (var open in content.Opens)
        {
            if (by is not null && (open == by || (open.Caching.Lease is { } lease && lease == by.Caching.Lease))) continue;

            var state = open.Caching.State;
            if ((state & broken) == 0) continue;
            open.Caching.Break(state & ~broken, breaks);
            waits |= (open.Caching.State & awaited) != 0 && !breaks.EndsOpens;
        }

        return waits;
    }
}
