using Gateway.Replication.Control;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Records;

/// <summary>Follows and changes the <see cref="ReadsRecord"/>. Any thread.</summary>
internal sealed class ReadsWatch : IAsyncDisposable
{
    private readonly IControlPlane _control;
    private readonly ControlWatch _watch;
    private readonly Lock _gate = new();
    private long _version;

    // True is the safe value, for a record that is not read yet or is invalid.
    private volatile bool _isByMajority;

    private ReadsWatch(IControlPlane control, bool isAbsent, BackgroundLoops loops, ILogger logger)
    {
        (_control, _isByMajority) = (control, !isAbsent);
        _watch = new ControlWatch(
            control, ReadsRecord.Key, (view, _) => Task.FromResult(Learn(view.Values.GetValueOrDefault(ReadsRecord.Key))), loops, logger);
    }

    /// <summary>As last read. It stays in use while the control plane is unreachable.</summary>
    public bool IsByMajority => _isByMajority;

    /// <summary>Completes when it is known whether there is a record. Without one, the first takeover gets the short lease.</summary>
    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    public static async Task<ReadsWatch> StartAsync(IControlPlane control, BackgroundLoops loops, ILogger logger, CancellationToken stop)
    {
        var first = await control.ReadAsync(ReadsRecord.Key, stop);
        return new ReadsWatch(control, first is null, loops, logger);
    }

    /// <summary>Reads the record, and puts it into effect at this gateway.</summary>
    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    /// <exception cref="StartException">The record is invalid.</exception>
    public async Task<bool> ReadAsync(CancellationToken cancellation) => Learn(await _control.ReadAsync(ReadsRecord.Key, cancellation));

    /// <exception cref="ControlPlaneException">It is unknown whether the record was changed.</exception>
    public async Task SetAsync(bool isByMajority, CancellationToken cancellation)
    {
        var stored = new StoredRecord<ReadsRecord>(_control, ReadsRecord.Key, ClusterJson.TypeWithDefaults<ReadsRecord>());
        await stored.ChangeAsync(_ => new ReadsRecord { ByMajority = isByMajority }, cancellation);
        await ReadAsync(cancellation);
    }

    public ValueTask DisposeAsync() => _watch.DisposeAsync();

    // The watch may report a value after a read has found a newer one. Nothing deletes the key.
    private bool Learn(ControlValue? value)
    {
        lock (_gate)
        {
            if ((value?.Version ?? 0) < _version) return _isByMajority;

            _version = value?.Version ?? 0;
            try
            {
                return _isByMajority = ReadsRecord.Read(value).ByMajority;
            }
            catch (StartException)
            {
                _isByMajority = true;
                throw;
            }
        }
    }
}
