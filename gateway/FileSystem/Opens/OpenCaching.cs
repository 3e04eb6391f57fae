using Gateway.Replication.Store;

namespace Gateway.FileSystem.Opens;

/// <summary>What the client of an open may cache: by an oplock of its own, or by a lease that it shares with other opens.</summary>
/// <remarks>The state changes under the lock of the opened file.</remarks>
public sealed class OpenCaching
{
    private readonly Open _open;
    private OplockLevel? _breakingTo;
    private ITimer? _timer;
    private bool _lostLevelTwo;

    internal OpenCaching(Open open) => _open = open;

    /// <summary><see cref="OplockLevel.Lease"/> when there is a <see cref="Lease"/>.</summary>
    public OplockLevel Oplock { get; private set; }

    public Lease? Lease { get; private set; }

    /// <summary>The client has yet to acknowledge an oplock break.</summary>
    public bool OplockBreaking => _breakingTo is not null;

    /// <summary>While the client is disconnected, a break takes only the caching. It would close a durable open.</summary>
    public bool IsResilient { get; set; }

    /// <summary>The client has yet to acknowledge a break of the oplock or the lease.</summary>
    public bool IsBreaking => OplockBreaking || Lease is { Breaking: true };

    /// <summary>Only with handle caching may an open be, or stay, durable (MS-SMB2 3.3.5.9.6).</summary>
    public bool CachesHandle => (State & LeaseState.Handle) != 0;

    internal LeaseState State => Lease?.State ?? CachingRules.StateOf(Oplock);

    /// <summary>True when no other client caches the content. None can start before this client's caching is broken.</summary>
    internal bool IsExclusive => (State & LeaseState.Write) != 0;

    private OpenedContent Content => _open.Content;

    /// <summary>
    /// Takes the client's acknowledgement of an oplock break (MS-SMB2 3.3.5.22.1). NotBreaking when there is no break. BreakRefused after
    /// a break from level II, which needs none, and for a level that the oplock cannot fall to: the open then loses its oplock.
    /// For an open with rows, the change is durable before the status is Ok.
    /// </summary>
    public async ValueTask<FileStatus> AcknowledgeOplockAsync(OplockLevel level)
    {
        lock (Content.Sync)
        {
            if (!_open.IsRecorded) return Acknowledge(level);
        }

        var status = FileStatus.Unavailable;
        var outcome = await Content.Table.RecordAsync(Content.File, _ => status = Acknowledge(level));
        return outcome == StoreOutcome.Ok ? status : StoreStatus.Of(outcome);
    }

    /// <summary>
    /// Breaks the read caching of other clients, without waiting for acknowledgements. An open whose client is disconnected is closed,
    /// because the client would return to a stale cache. A persistent open only loses its caching.
    /// </summary>
    internal ValueTask BreakReadersAsync()
    {
        if (Content.Cached == 0 || IsExclusive) return ValueTask.CompletedTask;

        var breaks = new BreakList();
        lock (Content.Sync)
        {
            foreach (var open in Content.Opens)
            {
                var other = open.Caching;
                if (other.Lease is { } lease && lease == Lease) continue;

                if ((other.State & LeaseState.Read) != 0) other.Break(LeaseState.None, breaks);
            }
        }

        return breaks.SendAsync();
    }

    internal void Grant(OplockLevel level) => Oplock = level;

    internal void Grant(Lease lease)
    {
        Oplock = OplockLevel.Lease;
        Lease = lease;
        lease.Add(_open);
    }

    /// <summary>Asks the holder to cache no more than <paramref name="to"/>. Does nothing if that is so already.</summary>
    internal void Break(LeaseState to, BreakList breaks)
    {
        if (Lease is { } lease)
        {
            lease.Break(to, breaks);
            return;
        }

        // An oplock can fall to two levels only.
        var level = (to & LeaseState.Read) == 0 ? OplockLevel.None : OplockLevel.LevelTwo;
        if (_breakingTo is not null || Oplock <= level) return;

        if (!_open.Holder.IsConnected && !IsResilient)
        {
            // A persistent open learns of lost read caching when it reconnects. If it may have cached writes, others wait for it.
            if (!_open.IsPersistent) breaks.AddEnds([_open]);
            else if (Oplock == OplockLevel.LevelTwo) DropLevelTwo(breaks);
            return;
        }

        breaks.Add(new CachingRecall(_open, State, CachingRules.StateOf(level), NeedsAcknowledgement: Oplock != OplockLevel.LevelTwo));
        if (Oplock == OplockLevel.LevelTwo)
        {
            _lostLevelTwo = true;
            DropLevelTwo(breaks);
            return;
        }

        _breakingTo = level;
        _timer = Content.Table.StartTimer(Expire);
    }

    /// <summary>The client is disconnected and cannot acknowledge. A break in progress starts again when it is back.</summary>
    internal void Suspend()
    {
        EndBreak();
        Lease?.Suspend();
    }

    /// <summary>The open is being closed.</summary>
    internal void Release()
    {
        EndBreak();
        if (Lease is { } lease)
        {
            lease.Remove(_open);
            if (lease.IsUnused) Content.Table.Forget(lease);
        }

        Oplock = OplockLevel.None;
    }

    private FileStatus Acknowledge(OplockLevel level)
    {
        if (_breakingTo is not { } asked) return _lostLevelTwo ? FileStatus.BreakRefused : FileStatus.NotBreaking;

        var isLower = level is OplockLevel.None or OplockLevel.LevelTwo || (level == OplockLevel.Exclusive && Oplock == OplockLevel.Batch);
        FallTo(level == OplockLevel.LevelTwo ? asked : OplockLevel.None);
        return isLower ? FileStatus.Ok : FileStatus.BreakRefused;
    }

    private void FallTo(OplockLevel level)
    {
        Oplock = level;
        EndBreak();
        _open.Persistence?.NoteChange();
        Content.Signal();
    }

    /// <summary>Read caching ends at once, without an acknowledgement.</summary>
    private void DropLevelTwo(BreakList breaks)
    {
        Oplock = OplockLevel.None;
        Content.Recount();
        _open.Persistence?.NoteChange();
        breaks.AddRecord(Content.File);
    }

    private void EndBreak()
    {
        _breakingTo = null;
        _timer?.Dispose();
        _timer = null;
    }

    /// <summary>The client did not acknowledge in time (MS-SMB2 3.3.6.1).</summary>
    private void Expire()
    {
        // No open is saved during a break.
        if (_open.IsRecorded)
        {
            _ = Content.Table.RecordAsync(Content.File, _ => LoseOplock()).AsTask();
            return;
        }

        lock (Content.Sync) LoseOplock();
    }

    private void LoseOplock()
    {
        if (_breakingTo is not null) FallTo(OplockLevel.None);
    }
}
