using System.Collections.Concurrent;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Names;
using Gateway.FileSystem.Opens.Leased;
using Gateway.FileSystem.Services;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Opens;

/// <summary>
/// The opens of all clients on a volume, and the caching that they were granted. They are in memory and are lost with the process, except
/// persistent and saved ones.
/// </summary>
/// <remarks>
/// Thread-safe. Each open file has an entry with its own lock, from its first open to its last. Operations without an open, those of
/// NFS, come here too, so that SMB clients give up conflicting caches. Without any opens that costs one comparison.
/// </remarks>
public sealed partial class OpenTable : IOpenFiles
{
    /// <summary>
    /// Added to all timers. They count milliseconds and may fire a little early, which would give clients too little time.
    /// </summary>
    private static readonly TimeSpan TimerSlack = TimeSpan.FromMilliseconds(10);

    private readonly ConcurrentDictionary<ulong, OpenedFile> _files = [];
    private readonly ConcurrentDictionary<(Guid Client, Guid Key), Lease> _leases = [];
    private readonly OpenTableOptions _options;
    private readonly TimeProvider _clock;
    private int _count;

    internal OpenTable(
        IVolumeStore store, OpenTableOptions options, VolumeIdentity identity, TimeProvider clock, Func<FormatNeed, bool> allows)
    {
        _persistentIds = new PersistentIds(new SipHash(identity.HandleKey), mutation => store.ExecuteAsync(mutation));
        Store = store;
        Names = new CommittedNames(store);
        Removals = new PendingRemovals(store);
        Tunnel = new NameTunnel(clock);
        _options = options;
        _clock = clock;
        _persistentCounts = new PersistentCounts(options.PersistentOpensMax, options.PersistentOpensOfUserMax);
        Saver = new OpenSaver(this, clock, allows);
        Leased = new LeasedStates(this, clock);
    }

    public int Count => Volatile.Read(ref _count);

    /// <summary>The operations that opens use. Set once, before the first open: they refer to this table too.</summary>
    internal TreeServices Tree { get; set; } = null!;

    /// <summary>The opens and locks of NFSv4. They have no caching, and are not in <see cref="Count"/>.</summary>
    internal LeasedStates Leased { get; }

    internal IVolumeStore Store { get; }

    internal CommittedNames Names { get; }

    internal PendingRemovals Removals { get; }

    PendingRemovals IOpenFiles.Removals => Removals;

    /// <summary>The names that files have just lost through SMB.</summary>
    internal NameTunnel Tunnel { get; }

    internal OpenTableOptions Options => _options;

    /// <summary>
    /// Opens, creates or overwrites a file, directory or stream. Waits until other clients have given up conflicting caches. Cancelled when
    /// the wait is cancelled.
    /// </summary>
    public async ValueTask<OpenResult> OpenAsync(OpenRequest request, CancellationToken cancellation = default)
    {
        try
        {
            var result = await new OpenAttempt(this, request).RunAsync(cancellation);
            if (result.Status == FileStatus.AccessDenied)
                Tree.Mutations.Volume.Audit.ReportDenied(request.Intent, request.Root, request.Path, request.Token.Caller);
            return result;
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            return new OpenResult(FileStatus.Cancelled);
        }
    }

    /// <summary>The lease that a client has under a key; null when no open has it.</summary>
    public Lease? FindLease(Guid client, Guid key) => _leases.GetValueOrDefault((client, key));

    /// <summary>True while a file or one of its streams is open: it then outlives its last name. Called in mutations.</summary>
    public bool IsOpen(InodeId file)
    {
        if (Leased.Table.IsOpen(file)) return true;
        if (Find(file) is not { } entry) return false;
        lock (entry.Sync) return entry.Contents.Exists(content => content.Opens.Count > 0);
    }

    internal OpenedFile? Find(InodeId file) =>
        Count != 0 && _files.TryGetValue(file.Number, out var entry) && entry.Inode == file ? entry : null;

    /// <summary>All opens at this moment.</summary>
    internal IEnumerable<Open> All()
    {
        foreach (var entry in _files.Values)
        {
            Open[] opens;
            lock (entry.Sync) opens = [.. entry.Contents.SelectMany(content => content.Opens)];
            foreach (var open in opens) yield return open;
        }
    }

    /// <summary>The entry of a file; a new one if there is none. It may be retired before the caller locks it.</summary>
    internal OpenedFile Take(InodeId file)
    {
        for (; ; )
        {
            var entry = _files.GetOrAdd(file.Number, static (_, made) => new OpenedFile(made.Table, made.File), (
                Table: this, File: file));
            if (entry.Inode == file) return entry;

            // An older file with the same inode number cannot be open, but its entry may not be removed yet.
            Release(entry);
        }
    }

    /// <summary>Removes the entry if nothing uses it.</summary>
    internal void Release(OpenedFile entry)
    {
        lock (entry.Sync)
        {
            entry.Tidy();
            if (!entry.IsUnused || entry.IsRetired) return;
            entry.IsRetired = true;
            if (entry.Hold is not null) Interlocked.Decrement(ref _holds);
            entry.Hold = null;
            _files.TryRemove(KeyValuePair.Create(entry.Inode.Number, entry));
        }
    }

    /// <summary>Counts a new open; false at the limit.</summary>
    internal bool TryEnter()
    {
        if (Interlocked.Increment(ref _count) <= _options.OpensMax) return true;
        Interlocked.Decrement(ref _count);
        return false;
    }

    /// <summary>Accounts for a closed open, and wakes the requests that wait for its locks.</summary>
    internal void Left(Open open)
    {
        Release(open.Content.File);
        if (open.Persistence is { } persistence) CountsOf(persistence.Grant).Remove(open.Token.Caller.Uid);
        if (open.SavedGrant is not null) Saver.Remove(open);
        Interlocked.Decrement(ref _count);
        Tree.Locks.Wake(open.Inode.Number);
    }

    /// <summary>False when the client already uses the key for another file.</summary>
    internal bool TryRemember(Lease lease) => _leases.TryAdd((lease.Client, lease.Key), lease);

    internal void Forget(Lease lease)
    {
        lease.Content.Leases.Remove(lease);
        _leases.TryRemove(KeyValuePair.Create((lease.Client, lease.Key), lease));
    }

    internal ITimer StartTimer(Action expired) => StartTimer(_options.BreakTimeout, expired);
}
