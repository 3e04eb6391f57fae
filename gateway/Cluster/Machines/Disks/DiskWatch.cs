using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines.Disks;

/// <summary>Finds the disks of this machine that hang, fail or are missing, by small durable writes (ADR 53).</summary>
/// <remarks>Any thread. It works on the thread of the timers and on its own, because a disk that hangs can hold up the pool.</remarks>
internal sealed class DiskWatch : IAsyncDisposable
{
    public static readonly TimeSpan TickPeriod = TimeSpan.FromSeconds(2);

    /// <summary>No failover waits for the result of an added disk.</summary>
    private const int AddedTicks = 5;

    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, WatchedDisk> _disks = new(StringComparer.Ordinal);
    private readonly string _data;
    private readonly Func<IReadOnlyList<MachineNode>> _nodes;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private ITimer? _ticks;
    private volatile FailedDisk[] _failed = [];
    private volatile FailedDisk? _ofData;
    private bool _isDisposed;

    /// <param name="nodes">Those of the machine. Must not block.</param>
    public DiskWatch(string data, Func<IReadOnlyList<MachineNode>> nodes, TimeProvider time, ILogger logger) =>
        (_data, _nodes, _time, _logger, Open) = (data, nodes, time, logger, node => WatchedDisk.Of(data, node));

    /// <summary>Raised when <see cref="Failed"/> has changed. Handlers must not block.</summary>
    public event Action? Changed;

    /// <summary>No machine could take over. A disk that works is then probed only at first and on request, so that it can sleep.</summary>
    public bool IsAlone { get; init; }

    /// <summary>Gets the node of an added disk, or null for the data directory.</summary>
    public Func<MachineNode?, WatchedDisk> Open { get; init; }

    /// <summary>Ordered by path.</summary>
    public IReadOnlyList<FailedDisk> Failed => _failed;

    /// <summary>The fault of the data directory's disk; null if it works.</summary>
    public FailedDisk? OfData => _ofData;

    public DiskWatch Start()
    {
        _ticks = _time.CreateTimer(_ => Tick(), null, TickPeriod, TickPeriod);
        Tick();
        return this;
    }

    /// <summary>Probes all disks now. Waits for them until they would count as hanging.</summary>
    public async Task CheckAsync(CancellationToken cancellation)
    {
        Task probes;
        lock (_gate)
        {
            Follow();
            probes = Task.WhenAll(_disks.Values.Where(disk => disk.Fault?.State != FailedDisk.Hanging).Select(disk => disk.ProbeAsync()));
        }

        await probes.WaitAsync(TickPeriod * (WatchedDisk.HangTicks + 1), _time, cancellation)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Publish();
    }

    public async ValueTask DisposeAsync()
    {
        if (_ticks is not null) await _ticks.DisposeAsync();
        lock (_gate)
        {
            _isDisposed = true;
            foreach (var disk in _disks.Values) disk.Dispose();
            _disks.Clear();
        }
    }

    private void Tick()
    {
        lock (_gate)
        {
            Follow();
            foreach (var disk in _disks.Values) disk.Tick(IsAlone ? 0 : disk.IsAdded ? AddedTicks : 1);
        }

        Publish();
    }

    private void Follow()
    {
        if (_isDisposed) return;

        var added = _nodes().Where(node => node.Disk is not null).ToList();
        foreach (var (path, disk) in _disks.Where(known => known.Value.IsAdded && !added.Exists(node => node.Disk == known.Key)).ToList())
        {
            _disks.Remove(path);
            disk.Dispose();
        }

        if (!_disks.ContainsKey(_data)) _disks[_data] = Open(null);
        foreach (var node in added.Where(node => !_disks.ContainsKey(node.Disk!))) _disks[node.Disk!] = Open(node);
    }

    private void Publish()
    {
        FailedDisk[] begun;
        string[] ended;
        lock (_gate)
        {
            FailedDisk[] now = [.. _disks.Values.Select(disk => disk.Fault).OfType<FailedDisk>()];
            if (now.SequenceEqual(_failed)) return;

            begun = [.. now.Except(_failed)];
            ended = [.. _failed.Select(disk => disk.Path).Except(now.Select(disk => disk.Path)).Where(_disks.ContainsKey)];
            (_failed, _ofData) = (now, Array.Find(now, disk => !disk.IsAdded));
        }

        Changed?.Invoke();
        foreach (var disk in begun) Log.DiskFailed(_logger, disk);
        foreach (var path in ended) Log.DiskWorks(_logger, path);
    }
}
