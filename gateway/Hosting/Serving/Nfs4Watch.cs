using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Microsoft.Extensions.Logging;

namespace Gateway.Hosting.Serving;

/// <summary>Follows and changes the <see cref="Nfs4Record"/>. A record that is invalid changes nothing. Any thread.</summary>
internal sealed class Nfs4Watch : IAsyncDisposable
{
    private readonly SemaphoreSlim _gate = new(1);
    private readonly IControlPlane _control;
    private readonly FileServer _server;
    private ControlWatch? _watch;

    private Nfs4Watch(IControlPlane control, FileServer server) => (_control, _server) = (control, server);

    /// <summary>Completes when the setting is known. A gateway that served before that would give errors to mounted clients.</summary>
    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    /// <exception cref="StartException">The record is invalid.</exception>
    public static async Task<Nfs4Watch> StartAsync(
        IControlPlane control, FileServer server, BackgroundLoops loops, ILogger logger, CancellationToken stop)
    {
        var watch = new Nfs4Watch(control, server);
        await watch.ReadAsync(stop);
        watch._watch = new ControlWatch(control, Nfs4Record.Key, LearnAsync, loops, logger);
        return watch;

        async Task LearnAsync(ControlView view, CancellationToken cancellation)
        {
            try
            {
                await watch.ReadAsync(cancellation);
            }
            catch (StartException error)
            {
                Cluster.Records.Log.RecordNotFollowed(logger, error.Message);
            }
        }
    }

    /// <summary>Reads the record, and puts it into effect at this gateway.</summary>
    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    /// <exception cref="StartException">The record is invalid.</exception>
    public async Task<Nfs4Record> ReadAsync(CancellationToken cancellation)
    {
        // It is read inside the gate, so that an older record cannot follow a newer one.
        await _gate.WaitAsync(cancellation);
        try
        {
            var record = Nfs4Record.Read(await _control.ReadAsync(Nfs4Record.Key, cancellation));
            _server.Nfs4 = record.ToOptions();
            return record;
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <param name="silenceSeconds">Null keeps the present value.</param>
    /// <exception cref="ControlPlaneException">It is unknown whether the record was changed.</exception>
    public async Task SetAsync(bool isOn, long? silenceSeconds, CancellationToken cancellation)
    {
        await new StoredRecord<Nfs4Record>(_control, Nfs4Record.Key, ClusterJson.TypeWithDefaults<Nfs4Record>()).ChangeAsync(
            before => new Nfs4Record { On = isOn, SilenceSeconds = silenceSeconds ?? (before ?? new()).SilenceSeconds }, cancellation);
        await ReadAsync(cancellation);
    }

    public async ValueTask DisposeAsync()
    {
        if (_watch is not null) await _watch.DisposeAsync();
        _gate.Dispose();
    }
}
