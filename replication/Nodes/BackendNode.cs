using Gateway.Replication.Disks;
using Gateway.Replication.Links;
using Gateway.Replication.Quorum;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Nodes;

/// <summary>
/// A backend node: one copy of one volume's journal and slices, in a directory. It runs in a process of its own or together with a
/// gateway. A <see cref="NodeConnectionHandler"/> passes requests to it.
/// </summary>
/// <remarks>
/// It has threads for the journal, for preparing journal segments, for committing slices, and a few for reads. After the first failed
/// write or flush, or a broken invariant, it acknowledges nothing more and calls <see cref="BackendNodeOptions.Failed"/>.
/// </remarks>
public sealed class BackendNode : IDisposable
{
    private const int ReadThreads = 3;
    private static readonly TimeSpan MarkTick = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SpareTick = TimeSpan.FromSeconds(1);

    /// <summary>On a disk with much space, the tick only has to notice that another program fills it.</summary>
    private static readonly TimeSpan AmpleSpareTick = TimeSpan.FromSeconds(10);

    private readonly BackendNodeOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly NodeDirectory _directory;
    private readonly JournalThread _journal;
    private readonly DiskThreads _reads;
    private readonly NodeHealth _health;
    private readonly Thread _spares;
    private readonly FillPace _pace;
    private readonly AutoResetEvent _spareWanted = new(false);
    private readonly ManualResetEvent _stopping = new(false);
    private long _markFlushed;
    private int _hasFailed;
    private int _isDisposed;

    private BackendNode(BackendNodeOptions options, TimeProvider time, ILogger logger)
    {
        _options = options;
        _time = time;
        _logger = logger;
        _directory = NodeDirectory.Open(options, Fail);
        Identity = new NodeIdentity(options.Node, _directory.Superblock.Incarnation);
        var log = _directory.Journal;
        var now = (long)(time.GetTimestamp() * (1e9 / time.TimestampFrequency));
        var core = new NodeCore(
            _directory.Superblock, log,
            new NodeOptions
            {
                SuspectDisk = _directory.IsSuspect,
                OwnersEnded = options.OwnersEnded,
                FullBelowBytes = FullBelowBytes,
                CommittedBefore = _directory.Committed.Index,
            },
            now);

        // From here on the superblock records this, so the mark can be removed.
        if (_directory.IsSuspect) SuspectMark.Clear(_directory.Disk);
        LogStart(log.Base.Index, log.LastIndex, log.Damaged.Count);
        _pace = new FillPace(_stopping, time);
        var guard = new HistoryGuard(core, _directory, time);
        _journal = new JournalThread(core, log, _directory.Disk, time, logger, WakeSpares, options.Retired, guard.Check, Fail);
        _reads = new DiskThreads("node reads", ReadThreads);
        _health = new NodeHealth(_directory, _journal, () => _hasFailed != 0) { DiskKind = options.FindDiskKind() };
        Requests = new NodeRequests(Identity, _journal, _directory.Slices, _reads, _health, options.HeldVolumes);
        _spares = new Thread(PrepareSpares) { IsBackground = true, Name = "journal segments" };
        _spares.Start();
    }

    /// <summary>Covers the padding of entries, which the count of free space does not include.</summary>
    public const long FullBelowBytes = 2 << 20;

    public NodeIdentity Identity { get; }

    /// <summary>The requests that links may make, for a <see cref="NodeConnectionHandler"/>.</summary>
    public INodeRequests Requests { get; }

    /// <summary>Opens the node's directory and recovers what is in it.</summary>
    /// <param name="time">Its timestamps are the node's boot-time clock (quorum-protocol.md §5.2).</param>
    /// <exception cref="DeviceFailedException">The device failed twice within a day.</exception>
    /// <exception cref="NodeStartException">The directory cannot be used.</exception>
    public static BackendNode Open(BackendNodeOptions options, TimeProvider time, ILogger<BackendNode> logger) =>
        new(options, time, logger);

    /// <summary>Finishes the requests that were accepted, then closes the directory.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0) return;
        _stopping.Set();
        _journal.Stop();
        _spareWanted.Set();
        if (Thread.CurrentThread != _spares) _spares.Join();
        _reads.Dispose();
        _directory.Dispose();
        _spareWanted.Dispose();
        _stopping.Dispose();
    }

    private void LogStart(ulong baseIndex, ulong lastIndex, int damagedEntries)
    {
        var slices = _directory.Slices.Status;
        Log.Opened(_logger, _options.Node, Identity.Incarnation, _options.DataDirectory, baseIndex + 1, lastIndex, slices.Slices);
        if (_directory.IsSuspect) Log.Suspect(_logger, _options.Node);
        if (damagedEntries > 0 || slices.Damaged > 0) Log.Damage(_logger, _options.Node, damagedEntries, slices.Damaged);
    }

    // Called after each flush; most flushes need no new segment.
    private void WakeSpares()
    {
        _pace.NoteFlush(_directory.Journal);
        if (_directory.Journal.IsSpareDue) _spareWanted.Set();
    }

    /// <summary>Prepares segments and deletes trimmed ones, so that no append waits for that.</summary>
    private void PrepareSpares()
    {
        try
        {
            var (isFull, lackedFiles) = (false, false);
            while (!_stopping.WaitOne(TimeSpan.Zero))
            {
                try
                {
                    (isFull, lackedFiles) = (PrepareAndWait(isFull), false);
                }
                catch (DiskException e) when (e.Fault == DiskFault.TooManyFiles)
                {
                    // The journal has the rest of its present segment.
                    if (!lackedFiles) Log.LacksFiles(_logger, _options.Node, e.Message);
                    lackedFiles = true;
                    _stopping.WaitOne(SpareTick);
                }
            }
        }
        catch (DiskException e)
        {
            Fail(e);
        }
    }

    // True if the disk is full.
    private bool PrepareAndWait(bool wasFull)
    {
        var isFull = !_pace.PrepareSpare(_directory.Journal);
        if (isFull && !wasFull) Log.Full(_logger, _options.Node);
        _pace.DropSurplus(_directory.Journal);
        FlushCommitMark();
        _health.DiskKind = _options.FindDiskKind();
        if (_pace.FillAhead(_directory.Journal)) _spareWanted.WaitOne(FillPace.IdleAfter);
        else _spareWanted.WaitOne(isFull || !_directory.Journal.HasAmpleSpace ? SpareTick : AmpleSpareTick);
        return isFull;
    }

    // Rarely, because a flush of this file would compete with those of the journal.
    private void FlushCommitMark()
    {
        if (_time.GetElapsedTime(_markFlushed) < MarkTick) return;

        _markFlushed = _time.GetTimestamp();
        _directory.Committed.Flush();
    }

    private void Fail(Exception failure)
    {
        if (Interlocked.Exchange(ref _hasFailed, 1) != 0) return;
        Log.Failed(_logger, _options.Node, failure);
        if (_directory is not null) DeviceFailures.TryNote(_directory.Disk, failure, _time);
        _options.Failed(failure);
    }
}
