using Gateway.Replication.Disks;
using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Rows.Buffers;

/// <summary>
/// The file of the rows with two write buffers over it. The newer one takes changes, while a thread writes the older one in one durable
/// transaction. So the file always has the rows after one entry of the journal, also after a power cut.
/// </summary>
/// <remarks>One writer at a time calls <see cref="Begin"/> and <see cref="End"/>. Any thread may call the rest.</remarks>
internal sealed class BufferedFile : IDisposable
{
    /// <summary>A flush begins when a buffer has this part of the limits. The rest is for the changes during the flush.</summary>
    private const double DueFill = 0.7;

    /// <summary>From this part on, a pause in the changes is used, so that the next burst meets no flush.</summary>
    private const double EarlyFill = 0.1;

    private const double ThrottledFill = 0.9;

    /// <summary>Clients wait for a flush only when both buffers fill, so it gives way on a busy processor.</summary>
    private const int Niceness = 10;

    private static readonly TimeSpan FlushPeriod = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>A slow disk delays many changes by this, instead of one for so long that the gateway seems to hang.</summary>
    private static readonly TimeSpan Throttle = TimeSpan.FromMilliseconds(250);

    private readonly object _gate = new();
    private readonly RunFiles _runs;
    private readonly LmdbOptions _options;
    private readonly Thread _thread;
    private readonly ITimer _timer;
    private RowBuffer? _buffer;
    private BufferVersion? _newer;
    private BufferVersion? _older;
    private TaskCompletionSource<bool> _newerFlushed = NewOutcome();
    private TaskCompletionSource<bool> _olderFlushed = NewOutcome();

    /// <summary>Why the older buffer could not be written. It is tried again when this is reset.</summary>
    private Exception? _failure;
    private BufferVersion? _seen;
    private long _begunAt;
    private bool _isDue;
    private bool _isWriting;
    private bool _isClosed;

    public BufferedFile(LmdbEnvironment environment, RunFiles runs, LmdbOptions options)
    {
        (Environment, _runs, _options) = (environment, runs, options);
        _timer = options.Time.CreateTimer(_ => Look(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _thread = new Thread(Run) { IsBackground = true, Name = "rows" };
        _thread.Start();
    }

    public LmdbEnvironment Environment { get; }

    /// <summary>A flush has failed for another reason than a lack of space or memory, and none is tried again.</summary>
    public bool HasFailed => _failure is not (null or DiskException { Fault: DiskFault.Full } or LmdbException { IsShortage: true });

    public bool IsDiskFull => _failure is DiskException { Fault: DiskFault.Full };

    private double Fill => FillOf(_newer) + FillOf(_older);

    /// <summary>Null when it is closed.</summary>
    public LmdbSnapshot? TryOpenSnapshot()
    {
        lock (_gate) return TryOpen(_newer);
    }

    /// <summary>Waits for space in the newer buffer. Returns it, and a snapshot of the rows below it.</summary>
    /// <exception cref="DiskException">Both buffers and the disk are full.</exception>
    /// <exception cref="LmdbException">The file cannot be written.</exception>
    public (RowBuffer Buffer, LmdbSnapshot Below) Begin()
    {
        lock (_gate)
        {
            if (HasFailed) throw _failure!;
            if (Fill >= 1) WaitUntil(static file => file.Fill < 1);
            else if (Fill >= ThrottledFill && _failure is null) Monitor.Wait(_gate, Throttle);

            var below = TryOpen(newer: null) ?? throw new ObjectDisposedException(nameof(BufferedFile));
            _isWriting = true;
            return (_buffer ??= new RowBuffer(), below);
        }
    }

    /// <param name="meta">Publishes the changes with it. Null drops them.</param>
    public void End(in LmdbMeta? meta)
    {
        lock (_gate)
        {
            if (_newer is null && _older is null) _timer.Change(Pause, Pause);
            if (_newer is null) _begunAt = _options.Time.GetTimestamp();
            if (meta is null) _buffer!.Rewind();
            else _newer = _buffer!.Publish(meta.Value);
            (_isWriting, _isDue) = (false, _isDue || FillOf(_newer) >= DueFill);
            SwitchIfDue();
        }
    }

    /// <inheritdoc cref="IRowStore.FlushAsync"/>
    public Task<bool> FlushAsync()
    {
        lock (_gate)
        {
            if (_isClosed || HasFailed) return Task.FromResult(false);
            var flushed = _newer is not null ? _newerFlushed.Task : _older is not null ? _olderFlushed.Task : Task.FromResult(true);
            Request();
            return flushed;
        }
    }

    /// <summary>For the writer: waits until all that it has published is on the disk.</summary>
    /// <inheritdoc cref="Begin" path="/exception"/>
    public void Flush()
    {
        lock (_gate) WaitUntil(static file => file._newer is null && file._older is null);
    }

    /// <summary>Ends the thread, and drops what is not flushed. The environment stays open.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            if (_isClosed) return;
            _isClosed = true;
            Monitor.PulseAll(_gate);
        }

        _timer.Dispose();
        _thread.Join();
        _buffer?.Release();
        _older?.Buffer.Release();
        _newerFlushed.SetResult(false);
        _olderFlushed.SetResult(false);
    }

    private static TaskCompletionSource<bool> NewOutcome() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static void Complete(ref TaskCompletionSource<bool> outcome, bool isFlushed)
    {
        outcome.SetResult(isFlushed);
        outcome = NewOutcome();
    }

    private double FillOf(BufferVersion? version) => version?.Buffer is not { } buffer ? 0 : Math.Max(
        (double)buffer.ChangedBytes / _options.ReplayedBytes,
        Math.Max((double)buffer.Bytes / _options.BufferBytes, (double)buffer.Rows / _options.BufferRows));

    // Once a second, while anything is not flushed.
    private void Look()
    {
        lock (_gate)
        {
            if (_isClosed) return;
            if (_newer is null && _older is null) _timer.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            (var isPause, _seen) = (_seen == _newer && _older is null && Fill >= EarlyFill, _newer);
            if (!isPause && _options.Time.GetElapsedTime(_begunAt) < FlushPeriod) return;
            _begunAt = _options.Time.GetTimestamp();
            Request();
        }
    }

    // Under the lock, the file has nothing of the newer buffer. It may have the older one already, which gives the same rows.
    private LmdbSnapshot? TryOpen(BufferVersion? newer) =>
        !_isClosed && Environment.TryEnter() is { } version ? new LmdbSnapshot(Environment, version, _runs, _older, newer) : null;

    private void Request()
    {
        if (!HasFailed) _failure = null;
        _isDue = true;
        SwitchIfDue();
        Monitor.PulseAll(_gate);
    }

    private void WaitUntil(Predicate<BufferedFile> isDone)
    {
        for (Request(); !isDone(this); Monitor.Wait(_gate))
        {
            if (_failure is not null) throw _failure;
        }
    }

    private void SwitchIfDue()
    {
        if (!_isDue || _isWriting || _older is not null) return;
        _isDue = false;
        if (_newer is null) return;
        (_older, _newer, _buffer) = (_newer, null, null);
        (_olderFlushed, _newerFlushed) = (_newerFlushed, _olderFlushed);
        Monitor.PulseAll(_gate);
    }

    private void Run()
    {
        _ = Libc.Nice(Niceness);
        while (WaitForOlder() is { } version)
        {
            var failure = TryWrite(version);
            lock (_gate)
            {
                _failure = failure;
                Complete(ref _olderFlushed, failure is null);
                if (failure is null) _older = null;
                else Complete(ref _newerFlushed, false);
                SwitchIfDue();
                Monitor.PulseAll(_gate);
            }

            if (failure is null) version.Buffer.Release();
        }
    }

    private BufferVersion? WaitForOlder()
    {
        lock (_gate)
        {
            while (!_isClosed && (_older is null || _failure is not null)) Monitor.Wait(_gate);
            return _isClosed ? null : _older;
        }
    }

    private Exception? TryWrite(BufferVersion version)
    {
        try
        {
            Environment.Write(new BufferFlush(Environment, version).Write);
            return null;
        }
        catch (Exception failure) when (failure is LmdbException or DiskException)
        {
            return Environment.FullDiskOf(failure) ?? failure;
        }
    }
}
