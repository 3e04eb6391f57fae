using System.Runtime.ExceptionServices;
using Gateway.Replication.Disks;

namespace Gateway.Replication.Slices;

/// <summary>Counters of a <see cref="SliceStore"/>. Bytes are those of the slices, without headers.</summary>
public readonly record struct SliceStoreStatus(
    long Slices, long SliceBytes, int Damaged, long DamageFound, long DamageRepaired, long AvailableBytes);

/// <summary>
/// The slices of one node, in append-only segment files (journal-format.md), with an index in memory. One flush makes a group of
/// waiting slices durable.
/// </summary>
/// <remarks>
/// Threading: all members may be called from any thread. Reads, verification and scrubbing run on the caller's thread and wait for the
/// disk. The store's commit thread does the writes. After a failed write or flush every call returns <see cref="SliceOutcome.Failed"/>,
/// and the owner of the process has been asked to stop it. A discard takes effect at once and is recorded with the next group, or alone.
/// If the process dies before that, the slice comes back, and the volume's owner discards it again after it has compared
/// inventories.
/// </remarks>
public sealed class SliceStore : IDisposable
{
    /// <summary>The most writes that wait for the commit thread. Links limit their bytes.</summary>
    public const int QueuedWritesMax = 256;

    private const long AmpleBytes = 16L << 30;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(500);

    /// <summary>The tick of a store that has nothing to do and much space. It only has to notice that others fill the disk.</summary>
    private static readonly TimeSpan RestingTick = TimeSpan.FromSeconds(5);

    private readonly IDisk _disk;
    private readonly SliceStoreOptions _options;
    private readonly Action<Exception> _failed;
    private readonly SliceCatalog _catalog = new();
    private readonly SliceReader _reader;
    private readonly SliceScrub _scrub;
    private readonly SegmentIndex _index;
    private readonly WorkQueue<SliceWrite> _queue = new(QueuedWritesMax);
    private readonly SliceCommitLoop _loop;
    private readonly SliceReclaim _reclaim;
    private readonly Thread _thread;
    private readonly Thread _reclaimThread;
    private readonly Thread _indexThread;
    private volatile ExceptionDispatchInfo? _indexFailure;
    private volatile bool _isFailed;
    private volatile SliceSpace _freeSpace;

    private SliceStore(IDisk disk, SliceStoreOptions options, Action<Exception> failed)
    {
        _disk = disk;
        _options = options;
        _failed = failed;
        _reader = new SliceReader(_catalog);
        _scrub = new SliceScrub(_catalog, _reader);
        _index = new SegmentIndex(disk, options);
        var writer = new SliceWriter(disk, options, _catalog, _index);
        new SliceRecovery(disk, options, _catalog, writer).Run(_index);
        _reclaim = new SliceReclaim(disk, _catalog);
        var compaction = new SliceCompaction(new CompactionChoice(options, _catalog), _catalog, writer, _reader, _reclaim);
        _loop = new SliceCommitLoop(_catalog, writer, compaction, new SliceRelease(_catalog, _reclaim), _reclaim);
        _freeSpace = writer.FreeSpace;
        _catalog.ReportTo(IndexMemory.Shared);
        _thread = new Thread(Run) { IsBackground = true, Name = "slices" };
        _reclaimThread = new Thread(_reclaim.Run) { IsBackground = true, Name = "reclaim" };
        _indexThread = new Thread(KeepIndex) { IsBackground = true, Name = "slice index" };
        _thread.Start();
        _indexThread.Start();
        _reclaimThread.Start();
    }

    public SliceStoreStatus Status
    {
        get
        {
            var (count, bytes, damaged) = _catalog.Totals;
            return new SliceStoreStatus(
                count, bytes, damaged, _catalog.DamageFound, _catalog.DamageRepaired, FreeSpace.AvailableBytes);
        }
    }

    /// <summary>The free space after the last group, or at the last tick.</summary>
    public SliceSpace FreeSpace => _freeSpace;

    public DiskSpace DiskSpace => _disk.Space;

    /// <summary>Recovers the slices from their segments, or starts with none.</summary>
    /// <param name="options">Shape and limits.</param>
    /// <param name="failed">Called once when the disk failed: the process must end.</param>
    /// <exception cref="DiskException">The disk failed.</exception>
    public static SliceStore Open(IDisk disk, SliceStoreOptions options, Action<Exception> failed) =>
        new(disk, options, failed);

    /// <summary>Stores a slice; completes when it is durable, with Ok, NoSpace, Absent (it was discarded) or Failed.</summary>
    /// <param name="volume">Kept with the slice.</param>
    /// <param name="slice">Identity and checksum; the bytes are checked against it.</param>
    /// <param name="data">Stays unchanged until the task completes.</param>
    /// <param name="replaces">A repair: writes a new copy even when there is one.</param>
    /// <param name="blockCrcs">The checksums of all blocks, or empty: then they are computed.</param>
    /// <param name="isSpare">The copy need not stay in the page cache.</param>
    /// <param name="cancellation">Honoured until the write is queued.</param>
    public async ValueTask<SliceOutcome> WriteAsync(
        Guid volume, SliceRef slice, ReadOnlyMemory<byte> data, bool replaces, ReadOnlyMemory<uint> blockCrcs = default,
        bool isSpare = false, CancellationToken cancellation = default)
    {
        var write = new SliceWrite(volume, slice, data, replaces) { BlockCrcs = blockCrcs, IsSpare = isSpare };
        if (_isFailed || !await _queue.PostAsync(write, cancellation)) return SliceOutcome.Failed;

        return await write.Done;
    }

    /// <summary>Reads whole blocks of a slice and checks every block. Waits for the disk.</summary>
    /// <param name="offset">A multiple of <see cref="SliceLimits.BlockBytes"/>.</param>
    /// <param name="destination">Takes whole blocks, or everything to the slice's end.</param>
    /// <param name="blockCrcs">Empty, or long enough for the checksums of all blocks of the slice.</param>
    public SliceOutcome Read(SliceRef slice, int offset, Span<byte> destination, Span<uint> blockCrcs) =>
        _isFailed ? SliceOutcome.Failed : _reader.Read(slice, offset, destination, blockCrcs);

    /// <summary>
    /// Like <see cref="Read"/>, but never waits for the disk and does not check the bytes: the caller must do that. Null when the bytes are
    /// not in memory, or when the copy must be read by <see cref="Read"/>.
    /// </summary>
    public SliceOutcome? TryReadCached(SliceRef slice, int offset, Span<byte> destination, Span<uint> blockCrcs) =>
        _isFailed ? SliceOutcome.Failed : _reader.TryReadCached(slice, offset, destination, blockCrcs);

    /// <summary>Reads a whole copy from the medium and checks it. Waits for the disk.</summary>
    /// <param name="buffer">Long enough for the longest slice.</param>
    public StoredSlice Verify(SliceId id, Span<byte> buffer)
    {
        return _isFailed
            ? new StoredSlice(SliceOutcome.Failed, 0, 0)
            : _reader.Verify(id, out _, out _, buffer);
    }

    /// <summary>Frees slices to which nothing can refer any more. Ignores unknown ones.</summary>
    public void Discard(ReadOnlySpan<SliceId> slices)
    {
        _loop.Discard(slices);
        _queue.Nudge();
    }

    /// <summary>Runs of intact slices in ascending order, from an id on. False when more slices follow.</summary>
    public bool Inventory(SliceId from, int runsMax, List<(SliceId First, ulong Count)> runs) =>
        _catalog.ListRuns(from, runsMax, runs);

    /// <summary>Checks slices on the medium. Waits for the disk.</summary>
    /// <param name="from">The result of an earlier call, also from before a restart. The default value begins a round.</param>
    /// <param name="bytesMax">Stops after about this many bytes.</param>
    /// <param name="damagedMax">Stops after this many damaged slices.</param>
    /// <param name="damaged">Receives the damaged slices, including those already known.</param>
    /// <returns>The position at which to continue; the default value at the end.</returns>
    public SliceId Scrub(SliceId from, long bytesMax, int damagedMax, List<SliceId> damaged, out long bytesRead)
    {
        bytesRead = 0;
        return _isFailed ? default : _scrub.Run(from, bytesMax, damagedMax, damaged, out bytesRead);
    }

    public void Dispose()
    {
        _queue.Close();
        if (Thread.CurrentThread != _thread) _thread.Join();
        _index.Stop();
        _reclaim.Stop();
        _indexThread.Join();
        _reclaimThread.Join();
        _reclaim.CloseAll();
        _catalog.Close();
    }

    private void Run()
    {
        var group = new List<SliceWrite>();
        try
        {
            while (_queue.Wait(_loop.IsResting && _freeSpace.AvailableBytes > AmpleBytes ? RestingTick : Tick))
            {
                Collect(group);
                _loop.Commit(group);
                _freeSpace = _loop.FreeSpace;
                foreach (var write in group) write.Complete(write.Outcome!.Value);
                _loop.DropSpares();
                group.Clear();
                _loop.KeepHouse();
                _indexFailure?.Throw();
            }

            _loop.Commit(group);
        }
        catch (Exception e)
        {
            _isFailed = true;
            _queue.Close();
            foreach (var write in group) write.Complete(SliceOutcome.Failed);
            while (_queue.TryTake(out var write)) write.Complete(SliceOutcome.Failed);
            _failed(e);
        }
    }

    private void KeepIndex()
    {
        try
        {
            _index.Run();
        }
        catch (Exception e)
        {
            _indexFailure = ExceptionDispatchInfo.Capture(e);
        }
    }

    private void Collect(List<SliceWrite> group)
    {
        long bytes = 0;
        while (bytes < _options.GroupBytesMax && _queue.TryTake(out var write))
        {
            group.Add(write);
            bytes += write.Data.Length;
        }
    }
}
