using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Opens;

/// <summary>
/// The caching that a client's opens of one file share under one key (MS-SMB2 3.3.1.12). All members may be called from any thread.
/// </summary>
/// <remarks>
/// The state changes under the lock of the opened file. A break is sent once. What other opens need meanwhile accumulates in
/// <see cref="_required"/> and is broken in steps after the acknowledgement, as Windows does.
/// </remarks>
public sealed class Lease
{
    /// <summary>The most changes of a lease that can happen before one of them is recorded.</summary>
    private const ushort EpochsLostMax = 16;

    private readonly List<Open> _opens = [];

    // The state that the client was asked to break to, and the state that other opens need meanwhile. Both are valid only during a break.
    private LeaseState _requested;
    private LeaseState _required;
    private ITimer? _timer;
    private int _breaks;
    private volatile int _persistentOpens;
    private bool _changed;

    internal Lease(OpenedContent content, LeaseName name, Guid client, in CachingRequest request, LeaseState granted)
    {
        Content = content;
        Name = name;
        Client = client;
        Key = request.Key;
        Version = request.Version;
        Epoch = unchecked((ushort)(request.Epoch + 1));
        ParentKey = request.ParentKey;
        State = granted;
    }

    /// <summary>Restores a lease of an earlier epoch. Its client may know of a change that was not recorded.</summary>
    internal Lease(OpenedContent content, OpenedName name, Guid client, Guid key, LeaseRecord record)
    {
        Content = content;
        Name = new LeaseName(name, null);
        Client = client;
        Key = key;
        Version = record.LeaseVersion;
        Epoch = unchecked((ushort)(record.Epoch + EpochsLostMax));
        ParentKey = record.ParentKey;
        State = record.State;
    }

    /// <summary>The ClientGuid that the key belongs to.</summary>
    public Guid Client { get; }

    public Guid Key { get; }

    /// <summary>1 or 2, as in the request that created the lease. Later requests of the other version do not change it.</summary>
    public int Version { get; }

    public Guid? ParentKey { get; }

    public LeaseState State { get; private set; }

    /// <summary>The client has yet to acknowledge a break (SMB2_LEASE_FLAG_BREAK_IN_PROGRESS).</summary>
    public bool Breaking { get; private set; }

    /// <summary>Counts the changes of state; only clients of version 2 see it.</summary>
    public ushort Epoch { get; private set; }

    /// <summary>The current state. Under the lock.</summary>
    internal LeaseView View => new(State, Epoch);

    internal OpenedContent Content { get; }

    internal LeaseName Name { get; }

    /// <summary>A persistent or saved open has the lease, so its state is a row.</summary>
    internal bool IsRecorded => _persistentOpens != 0;

    internal bool IsUnused => _opens.Count == 0;

    /// <summary>
    /// Takes the client's acknowledgement of a break (MS-SMB2 3.3.5.22.2). NotBreaking when none is expected, BreakRefused when the client
    /// keeps more than the break allows. When the lease has a row, the change is durable before the status is Ok.
    /// </summary>
    public async ValueTask<FileStatus> AcknowledgeAsync(LeaseState state)
    {
        var breaks = new BreakList();
        var (status, outcome) = (FileStatus.Unavailable, StoreOutcome.Ok);
        bool hasRow;
        lock (Content.Sync)
        {
            hasRow = IsRecorded;
            if (!hasRow) status = Acknowledge(state, breaks);
        }

        if (hasRow) outcome = await Content.Table.RecordAsync(Content.File, _ => status = Acknowledge(state, breaks));
        breaks.Send();
        return outcome == StoreOutcome.Ok ? status : StoreStatus.Of(outcome);
    }

    internal void Add(Open open)
    {
        _opens.Add(open);
        if (open.IsRecorded) AddRecorded();
    }

    /// <summary>One more of its opens has rows.</summary>
    internal void AddRecorded()
    {
        _persistentOpens++;
        NoteChange();
    }

    internal void RemoveRecorded() => _persistentOpens--;

    /// <summary>
    /// The client of an open is disconnected. If no other open of the lease has a connected client, the break in progress cannot be
    /// acknowledged: it is sent again after the reconnect.
    /// </summary>
    internal void Suspend()
    {
        if (IsConnected) return;

        // No request waits for the end of read caching, so none would send that break again.
        if (IsStale) State = LeaseState.None;
        EndBreak();
    }

    /// <summary>Writes the row of the lease if it has changed. Call under the lock, in a mutation.</summary>
    internal void RecordChange(MutationContext rows)
    {
        if (!_changed) return;
        _changed = false;
        var state = IsStale ? LeaseState.None : State;
        if (IsRecorded) OpenRows.PutLease(rows, Client, Key, new LeaseRecord((byte)Version, state, Epoch, ParentKey));
    }

    internal void Remove(Open open)
    {
        if (_opens.Remove(open) && open.IsRecorded) RemoveRecorded();
        if (_opens.Count > 0) return;

        State = LeaseState.None;
        EndBreak();
    }

    /// <summary>
    /// The holder requests more. Granted only when the request includes the current state and can be granted in full, and never during a
    /// break (MS-SMB2 3.3.5.9.8).
    /// </summary>
    internal void Upgrade(LeaseState requested, LeaseState granted)
    {
        if (Breaking || granted != requested || granted == State || (State & ~requested) != 0) return;

        State = granted;
        CountUp();
        NoteChange();
    }

    /// <summary>Asks the client to cache no more than <paramref name="to"/>. Does nothing if that is so already.</summary>
    internal void Break(LeaseState to, BreakList breaks)
    {
        to &= State;
        if (Breaking)
        {
            var wasStale = IsStale;
            _required &= to;
            if (!wasStale && IsStale) NoteChange();
            if (IsStale) breaks.AddRecord(Content.File);
            return;
        }

        if (State == to) return;
        if (!IsConnected && (IsPersistent || !_opens.Exists(open => open.Caching.IsResilient)))
        {
            if (IsPersistent) LoseReading(to, breaks);
            else breaks.AddEnds(_opens);
            return;
        }

        CountUp();
        var from = State;
        if (from == LeaseState.Read)
        {
            // A break of plain read caching needs no acknowledgement: it takes effect at once.
            State = LeaseState.None;
            Content.Recount();
            NoteChange();
            breaks.AddRecord(Content.File);
            Notify(from, LeaseState.None, acknowledge: false, breaks);
            return;
        }

        Breaking = true;
        _requested = _required = to;
        Expect();
        if (IsStale)
        {
            NoteChange();
            breaks.AddRecord(Content.File);
        }

        Notify(from, to, acknowledge: true, breaks);
    }

    private bool IsConnected => _opens.Exists(open => open.Holder.IsConnected);

    private bool IsPersistent => _opens.Exists(open => open.IsPersistent);

    /// <summary>
    /// The content may change although the client has not acknowledged the break: writers wait only for write caching. The row must say so
    /// first, because a failover may lose the break.
    /// </summary>
    private bool IsStale => Breaking && (_required & LeaseState.Read) == 0 && (State & LeaseState.Write) == 0;

    private void Notify(LeaseState from, LeaseState to, bool acknowledge, BreakList breaks) =>
        breaks.Add(new CachingRecall(_opens.Find(open => open.Holder.IsConnected) ?? _opens[0], from, to, acknowledge) { Epoch = Epoch });

    private FileStatus Acknowledge(LeaseState state, BreakList breaks)
    {
        if (!Breaking) return FileStatus.NotBreaking;
        if ((state & ~_requested) != 0) return FileStatus.BreakRefused;

        FallTo(state, breaks);
        return FileStatus.Ok;
    }

    /// <summary>
    /// Ends read caching while the client is disconnected, which it learns when it reconnects. Does nothing if the client may have cached
    /// writes or must close a handle: other opens wait for that.
    /// </summary>
    private void LoseReading(LeaseState to, BreakList breaks)
    {
        if (to != LeaseState.None || (State & LeaseState.Write) != 0) return;

        State = LeaseState.None;
        CountUp();
        NoteChange();
        breaks.AddRecord(Content.File);
        Content.Signal();
    }

    private void FallTo(LeaseState state, BreakList breaks)
    {
        State = state;
        NoteChange();
        if ((state & ~_required) == 0)
        {
            EndBreak();
        }
        else if ((state & (LeaseState.Write | LeaseState.Handle)) != 0)
        {
            // In steps: the client may cache reads until it has given up the rest.
            _requested = _required | (state & LeaseState.Read);
            Expect();
            Notify(state, _requested, acknowledge: true, breaks);
        }
        else
        {
            State = LeaseState.None;
            EndBreak();
            Notify(state, LeaseState.None, acknowledge: false, breaks);
        }

        Content.Signal();
    }

    private void EndBreak()
    {
        Breaking = false;
        _requested = _required = LeaseState.None;
        _timer?.Dispose();
        _timer = null;
    }

    private void Expect()
    {
        _timer?.Dispose();
        var generation = ++_breaks;
        _timer = Content.Table.StartTimer(() => Expire(generation));
    }

    /// <summary>The client did not acknowledge in time, and loses all of its caching (MS-SMB2 3.3.6.1).</summary>
    private void Expire(int generation)
    {
        if (IsRecorded)
        {
            _ = Content.Table.RecordAsync(Content.File, _ => Lose(generation)).AsTask();
            return;
        }

        lock (Content.Sync) Lose(generation);
    }

    private void Lose(int generation)
    {
        if (!Breaking || generation != _breaks) return;

        State = LeaseState.None;
        EndBreak();
        NoteChange();
        Content.Signal();
    }

    private void NoteChange()
    {
        if (!IsRecorded) return;
        _changed = true;
        Content.File.IsChanged = true;
    }

    private void CountUp() => Epoch = unchecked((ushort)(Epoch + 1));
}

/// <summary>State and epoch of a lease at one moment.</summary>
public readonly record struct LeaseView(LeaseState State, ushort Epoch);
