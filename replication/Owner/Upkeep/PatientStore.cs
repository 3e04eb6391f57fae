using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;
using Gateway.Replication.Trays;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>
/// A store of which no change fails on full nodes while the history can give up space, or the nodes are about to free enough. The change
/// waits for that. If the history is protected, the writer that fills the volume is refused first.
/// </summary>
/// <remarks>Any thread.</remarks>
internal sealed class PatientStore(IVolumeStore store, TimeProvider time) : IVolumeStore
{
    private const int RefusedMax = 5;

    /// <summary>
    /// Clients wait longer than that for an answer. It is longer than <see cref="FreedSpace.BackMax"/>, so that a change ends with space
    /// or with NoSpace: SMB clients do not try again.
    /// </summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(25);

    /// <summary>The nodes report their space once a second.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>What was written while the nodes reported their space counts twice until their next report.</summary>
    private static readonly TimeSpan ReportsMax = TimeSpan.FromSeconds(3);

    /// <summary>By author: the bytes that it waits for.</summary>
    private readonly ConcurrentDictionary<ulong, long> _waiting = [];
    private volatile Offer _offer = new(CanGive: false, ProtectedHistory.None);
    private volatile TaskCompletionSource _wanted = New();
    private volatile bool _isKept;
    private long _begunLook;
    private long _toldLook;
    private long _neededLook;
    private long _historyBytes;
    private long _limitBytes = long.MaxValue;
    private long _wantedBytes;

    /// <summary>Called when a snapshot has been taken, to close the open trays. Must not block.</summary>
    public Action? Named { get; init; }

    /// <summary>Null to show only what has been reported and counted.</summary>
    public SpaceForecast? Forecast { get; init; }

    public WriterReserve Reserve { get; } = new();

    public ulong Epoch => store.Epoch;

    public ulong WriteVerifier => store.WriteVerifier;

    /// <summary>The history that gives way to any writer counts as free, because it is deleted on demand.</summary>
    public StoreSpace Space
    {
        get
        {
            var (space, historyBytes) = (store.Space, Volatile.Read(ref _historyBytes));
            return historyBytes == 0 ? space : space with
            {
                FreeBytes = Math.Min(space.TotalBytes, space.FreeBytes + historyBytes),
                AvailableBytes = Math.Min(space.TotalBytes, space.AvailableBytes + historyBytes),
            };
        }
    }

    public StoreSpace ShownSpace => Forecast?.Read().Space ?? Space;

    /// <summary>Completes when a change waits for space, and when the window has changed or a moment has lost its name.</summary>
    public Task Wanted => _wanted.Task;

    private ProtectedHistory Protected => _offer.Protected;

    /// <summary>Something may have been deleted since the history was scanned. Then a refusal needs the next scan.</summary>
    private long NeededLook => Volatile.Read(ref _neededLook);

    /// <summary>To be called before the history is scanned. A caller that waits from now on completes a new <see cref="Wanted"/>.</summary>
    /// <returns>The most bytes that a change has waited for since the last call; 0 if none has waited.</returns>
    public long Begin()
    {
        if (_wanted.Task.IsCompleted) _wanted = New();
        Interlocked.Increment(ref _begunLook);
        return Interlocked.Exchange(ref _wantedBytes, 0);
    }

    /// <summary>The bytes that authors have waited for since the last call, if their scratch files would make the space.</summary>
    public List<KeyValuePair<ulong, long>> TakeWaiting() => [.. _waiting.Where(_waiting.TryRemove)];

    /// <summary>The authors that were refused because the history is protected, and that still have hardly any space.</summary>
    public List<Author> ListRefused() =>
    [
        .. Reserve.Refused.Where(author => Protected.BytesFor(author.Id) > 0 && SpaceShownTo(author).AvailableBytes < Space.LowBytes / 2)
            .Take(RefusedMax),
    ];

    /// <summary>To be called after the history was scanned.</summary>
    /// <param name="isKept">False if the volume has no history.</param>
    /// <param name="canGive">False if nothing is left that the history could give up.</param>
    /// <param name="historyBytes">How much more could be written without the history.</param>
    /// <param name="limitBytes">See <see cref="ContentSpace.LimitBytes"/>.</param>
    /// <param name="held">Null if the history holds nothing back.</param>
    public void Tell(bool isKept, bool canGive, long historyBytes, long limitBytes = long.MaxValue, ProtectedHistory? held = null)
    {
        Volatile.Write(ref _limitBytes, limitBytes);
        Volatile.Write(ref _historyBytes, historyBytes);
        (_isKept, _offer) = (isKept, new Offer(canGive, held ?? ProtectedHistory.None));
        Volatile.Write(ref _toldLook, Volatile.Read(ref _begunLook));
    }

    public ValueTask<StoreOutcome> FindSpaceAsync(long bytes, CancellationToken cancellation = default) =>
        store.Space.AvailableBytes >= bytes ? ValueTask.FromResult(StoreOutcome.Ok) : FreeSpaceAsync(bytes, BeginWait(0), cancellation);

    public ValueTask<StoreOutcome> AdmitWriteAsync(Author author, long bytes, long bufferedBytes, CancellationToken cancellation = default)
    {
        var space = store.Space;
        if (space.AvailableBytes - bufferedBytes - bytes < space.LowBytes)
            return AdmitShortAsync(author, bytes, bufferedBytes, cancellation);

        Reserve.EndShortage();
        Reserve.NoteWritten(author.Id, bytes, isShort: false);
        return ValueTask.FromResult(StoreOutcome.Ok);
    }

    public StoreSpace SpaceShownTo(Author author) =>
        WithoutReserve(author.Id, Forecast?.Read(author.Id).Space ?? SpaceOf(author.Id));

    public async ValueTask<bool> HasSpaceAsync(long bytes, Author author = default, CancellationToken cancellation = default)
    {
        var began = time.GetTimestamp();
        while (bytes > 0 && WithoutReserve(author.Id, SpaceOf(author.Id)).AvailableBytes < bytes)
        {
            if (SpaceShownTo(author).AvailableBytes < bytes || time.GetElapsedTime(began) >= WaitMax) return false;
            await Task.Delay(Pause, time, cancellation);
        }

        return true;
    }

    public ValueTask<StoreOutcome> ExecuteAsync(Mutation mutation, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(mutation);
        if (mutation is SetHistory or DeleteSnapshot or ProtectHistory) return ChangeHistoryAsync(mutation, cancellation);
        if (mutation is CreateSnapshot) return NameAsync(mutation, cancellation);
        if (!mutation.NeedsSpace) Volatile.Write(ref _neededLook, Volatile.Read(ref _begunLook) + 1);
        return mutation.NeedsSpace && store.Space is { IsNearlyFull: true } or { AvailableBytes: <= 0 }
            ? ExecuteLaterAsync(mutation, cancellation)
            : store.ExecuteAsync(mutation, cancellation);
    }

    public IReadOnlyList<ContentClass> Classes => store.Classes;

    public IRowView OpenSnapshot() => store.OpenSnapshot();

    public StoreOutcome OpenHistory(in Moment moment, out IRowView? rows) => store.OpenHistory(moment, out rows);

    public ValueTask<StoreOutcome> ConfirmReadAsync(CancellationToken cancellation = default) => store.ConfirmReadAsync(cancellation);

    public ValueTask<SliceWriteResult> WriteSliceAsync(
        ReadOnlyMemory<byte> data, IPayloadSource? source = null, byte contentClass = 0, CancellationToken cancellation = default) =>
        WriteLaterAsync(data, source, contentClass, cancellation);

    public bool TryReadAhead(SliceRef slice) => store.TryReadAhead(slice);

    public ValueTask<StoreOutcome> ReadSliceAsync(
        SliceRef slice, int offset, Memory<byte> destination, CancellationToken cancellation = default) =>
        store.ReadSliceAsync(slice, offset, destination, cancellation);

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    // With what gives way only to the author.
    private StoreSpace SpaceOf(ulong author)
    {
        var space = Space;
        var available = Math.Min(space.TotalBytes, space.AvailableBytes + Protected.Content.OwnOf(author));
        return space with { FreeBytes = Math.Max(space.FreeBytes, available), AvailableBytes = available };
    }

    private StoreSpace WithoutReserve(ulong author, StoreSpace space)
    {
        var writable = Reserve.FindWritableBytes(author, space.AvailableBytes, Protected.ReserveFor(author, store.Space));
        var kept = Math.Max(0, space.AvailableBytes - writable);
        return new StoreSpace(space.TotalBytes - kept, space.FreeBytes - kept, space.AvailableBytes - kept);
    }

    private Wait BeginWait(ulong author, long bufferedBytes = 0) => new(author, bufferedBytes, NeededLook, time.GetTimestamp());

    // A change without an author is most likely that of the heaviest writer, such as the slice of a write that was admitted.
    private ulong AuthorOf(Wait wait) => wait.Author != 0 ? wait.Author : Reserve.Heaviest;

    private bool MayGive(long bytes, Wait wait) =>
        _isKept && (Volatile.Read(ref _toldLook) < wait.NeededLook || bytes <= Volatile.Read(ref _limitBytes) && CanGive(bytes, wait));

    private bool CanGive(long bytes, Wait wait)
    {
        var offer = _offer;
        if (offer.CanGive) return true;

        var ownBytes = offer.Protected.Content.OwnOf(AuthorOf(wait));
        return ownBytes > 0 && (FitsWith(ownBytes, bytes, wait) || time.GetElapsedTime(wait.Began) < ReportsMax);
    }

    // The buffers do not count here, because their slices may be on the nodes already.
    private bool FitsWith(long ownBytes, long bytes, Wait wait) => Space.AvailableBytes + ownBytes >= bytes - wait.BufferedBytes;

    private bool IsWorthWaiting(long bytes, Wait wait) =>
        MayGive(bytes, wait) || time.GetElapsedTime(wait.Began) < WaitMax && IsComing(bytes);

    private bool IsComing(long bytes)
    {
        if (Forecast?.Read() is not { } expected) return false;

        // If the bytes seem to fit, the nodes have refused them, and what they have reported is of no use.
        var free = expected.Space.AvailableBytes - expected.ReclaimableBytes;
        return expected.ComingBytes >= (free < bytes ? bytes - free : bytes);
    }

    // The disks may be full before the history is scanned the next time.
    private async ValueTask<StoreOutcome> ChangeHistoryAsync(Mutation mutation, CancellationToken cancellation)
    {
        var outcome = await store.ExecuteAsync(mutation, cancellation);
        (_isKept, _offer) = (true, _offer with { CanGive = true });
        _wanted.TrySetResult();
        return outcome;
    }

    // A snapshot also holds the later slices of trays that were open when it was taken, and never gives them up.
    private async ValueTask<StoreOutcome> NameAsync(Mutation mutation, CancellationToken cancellation)
    {
        var outcome = await store.ExecuteAsync(mutation, cancellation);
        if (outcome == StoreOutcome.Ok) Named?.Invoke();
        return outcome;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<StoreOutcome> ExecuteLaterAsync(Mutation mutation, CancellationToken cancellation)
    {
        if (mutation.ChargedBytes > 0 && Protected.ReserveFor(mutation.Author.Id, store.Space) > 0)
        {
            // A refused change still runs, because a request that is sent again must get the reply of its first run.
            var admitted = await AdmitShortAsync(mutation.Author, mutation.ChargedBytes, 0, cancellation);
            mutation.IsOverReserve = admitted == StoreOutcome.NoSpace;
            if (admitted == StoreOutcome.Unavailable) return admitted;
            if (mutation.IsOverReserve) return await store.ExecuteAsync(mutation, cancellation);
        }

        var wait = BeginWait(mutation.Author.Id);
        while (true)
        {
            // Without space to wait for, the mutation says itself what is refused. The nodes may also become full while it is queued.
            var waits = store.Space.AvailableBytes <= 0 && IsWorthWaiting(1, wait);
            var outcome = waits ? StoreOutcome.NoSpace : await store.ExecuteAsync(mutation, cancellation);
            if (!waits && (outcome != StoreOutcome.NoSpace || !IsWorthWaiting(1, wait))) return outcome;
            if (!await WaitAsync(1, wait, cancellation)) return StoreOutcome.Unavailable;
        }
    }

    private async ValueTask<StoreOutcome> AdmitShortAsync(Author author, long bytes, long bufferedBytes, CancellationToken cancellation)
    {
        var kept = Reserve.FindKeptBytes(author.Id, bytes, Protected.ReserveFor(author.Id, store.Space));
        var outcome = await FreeSpaceAsync(bytes + bufferedBytes + kept, BeginWait(author.Id, bufferedBytes), cancellation);
        if (outcome == StoreOutcome.Ok) Reserve.NoteWritten(author.Id, bytes, isShort: true);
        else if (outcome == StoreOutcome.NoSpace && Protected.BytesFor(author.Id) >= bytes) Reserve.NoteRefused(author);
        return outcome;
    }

    private async ValueTask<StoreOutcome> FreeSpaceAsync(long bytes, Wait wait, CancellationToken cancellation)
    {
        while (store.Space.AvailableBytes < bytes)
        {
            // The space may have come just now.
            if (!IsWorthWaiting(bytes, wait) && store.Space.AvailableBytes < bytes) return StoreOutcome.NoSpace;
            if (!await WaitAsync(bytes, wait, cancellation)) return StoreOutcome.Unavailable;
        }

        return StoreOutcome.Ok;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<SliceWriteResult> WriteLaterAsync(
        ReadOnlyMemory<byte> data, IPayloadSource? source, byte contentClass, CancellationToken cancellation)
    {
        var wait = BeginWait(0);
        while (true)
        {
            // The nodes may also refuse what seems to fit: a fast writer fills them between two reports of their space.
            var waits = store.Space.AvailableBytes < data.Length && IsWorthWaiting(data.Length, wait);
            var written = waits
                ? new SliceWriteResult(StoreOutcome.NoSpace, default)
                : await store.WriteSliceAsync(data, source, contentClass, cancellation);
            if (!waits && (written.Outcome != StoreOutcome.NoSpace || !IsWorthWaiting(data.Length, wait))) return written;
            if (!await WaitAsync(data.Length, wait, cancellation)) return new SliceWriteResult(StoreOutcome.Unavailable, default);
        }
    }

    private async Task<bool> WaitAsync(long bytes, Wait wait, CancellationToken cancellation)
    {
        // No history goes for a change that waits only because of the forecast.
        if (MayGive(bytes, wait))
        {
            // A larger number that is overwritten here is written again after the pause.
            if (bytes > Volatile.Read(ref _wantedBytes)) Volatile.Write(ref _wantedBytes, bytes);
            var author = AuthorOf(wait);
            if (Protected.Content.OwnOf(author) is > 0 and var own && FitsWith(own, bytes, wait)) _waiting[author] = bytes;
            _wanted.TrySetResult();
            if (time.GetElapsedTime(wait.Began) >= WaitMax) return false;
        }

        await Task.Delay(Pause, time, cancellation);
        return true;
    }

    /// <param name="Author">Whose scratch files may give way; 0 if that is not known.</param>
    /// <param name="BufferedBytes">The part of the wanted bytes that is for earlier writes.</param>
    /// <param name="NeededLook">See <see cref="PatientStore.NeededLook"/>.</param>
    private readonly record struct Wait(ulong Author, long BufferedBytes, long NeededLook, long Began);

    /// <summary>One object, because space moves from one field to the other, and a change must not miss it in both.</summary>
    private sealed record Offer(bool CanGive, ProtectedHistory Protected);
}
