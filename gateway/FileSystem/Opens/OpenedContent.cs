namespace Gateway.FileSystem.Opens;

/// <summary>
/// The main content or a stream of an opened file: the unit of share modes, caching and byte-range locks. Guarded by the lock of the file,
/// unless noted otherwise.
/// </summary>
internal sealed class OpenedContent(OpenedFile file, InodeId inode)
{
    private TaskCompletionSource? _changed;
    private volatile int _cached;
    private long _reservedBytes;

    public OpenedFile File => file;

    public OpenTable Table => file.Table;

    public Lock Sync => file.Sync;

    public InodeId Inode => inode;

    public bool IsStream => inode != file.Inode;

    public List<Open> Opens { get; } = [];

    public List<Lease> Leases { get; } = [];

    public HeldLocks Locks { get; } = new();

    /// <summary>
    /// The allocation size that a client requested. Reported as allocated until the size is set or the last open is closed. Not under the
    /// lock.
    /// </summary>
    public long ReservedBytes
    {
        get => Volatile.Read(ref _reservedBytes);
        set => Volatile.Write(ref _reservedBytes, value);
    }

    /// <summary>A client has turned off the enforcement of checksums. It is only read back, until the last open is closed.</summary>
    public bool IsEnforcementOff { get; set; }

    /// <summary>The stream is removed with its last open.</summary>
    public bool DeletePending { get; set; }

    /// <summary>Decides at the last close whether a stream is kept. Null to keep it.</summary>
    public Func<Open, ValueTask<bool>>? IsKept { get; set; }

    /// <summary>Completes when the stream has been removed. Not null while the last close removes it.</summary>
    public Task? Removal { get; set; }

    /// <summary>The rows of a saved open may be durable. Cleared only when their deletion is.</summary>
    public bool MayHaveSavedRows { get; set; }

    /// <summary>How often an open was saved.</summary>
    public int Saves { get; set; }

    /// <summary>Operations in progress that keep the entry in the table.</summary>
    public int Uses { get; set; }

    public bool IsUnused => Opens.Count == 0 && Uses == 0;

    /// <summary>The number of leases and oplocks that allow caching. May be read without the lock.</summary>
    public int Cached => _cached;

    /// <summary>Completes with the next change of opens or caching. Get the task under the lock, await it outside.</summary>
    public Task WhenChanged() =>
        (_changed ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    /// <summary>Opens, leases or oplocks changed in a way that others may wait for.</summary>
    public void Signal()
    {
        Recount();
        _changed?.TrySetResult();
        _changed = null;
    }

    public void Recount()
    {
        var cached = 0;
        foreach (var lease in Leases) cached += lease.State == LeaseState.None ? 0 : 1;
        foreach (var open in Opens) cached += open.Caching.Lease is null && open.Caching.Oplock != OplockLevel.None ? 1 : 0;
        _cached = cached;
    }
}
