using Gateway.Cluster.Records;
using Gateway.Nfs.Exports;
using Gateway.Replication.Control;
using Microsoft.Extensions.Logging;

namespace Gateway.Hosting.Serving;

/// <summary>Follows and changes the <see cref="ClaimAccessRecord"/>. A record that is invalid changes nothing. Any thread.</summary>
internal sealed class ClaimAccess : IAsyncDisposable
{
    private readonly SemaphoreSlim _gate = new(1);
    private readonly IControlPlane _control;
    private readonly FileServer _server;
    private ControlWatch? _watch;
    private volatile ClaimAccessRecord _known = new();
    private string? _json;

    private ClaimAccess(IControlPlane control, FileServer server) => (_control, _server) = (control, server);

    public ClaimAccessRecord Known => _known;

    /// <summary>Completes when the machines are known. A gateway that served before that would refuse their mounted claims.</summary>
    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    public static async Task<ClaimAccess> StartAsync(
        IControlPlane control, FileServer server, BackgroundLoops loops, ILogger logger, CancellationToken stop)
    {
        var access = new ClaimAccess(control, server);
        await access.ReadAsync(stop);
        access._watch = new ControlWatch(control, ClaimAccessRecord.Key, LearnAsync, loops, logger);
        return access;

        async Task LearnAsync(ControlView view, CancellationToken cancellation)
        {
            try
            {
                await access.ReadAsync(cancellation);
            }
            catch (StartException error)
            {
                Cluster.Records.Log.RecordNotFollowed(logger, error.Message);
            }
        }
    }

    /// <summary>Reads the record, and puts it into effect at this gateway.</summary>
    public async Task<ClaimAccessRecord> ReadAsync(CancellationToken cancellation)
    {
        // It is read inside the gate, so that an older record cannot follow a newer one.
        await _gate.WaitAsync(cancellation);
        try
        {
            var value = await _control.ReadAsync(ClaimAccessRecord.Key, cancellation);
            if (value?.Json == _json) return _known;

            (_known, _json) = (ClaimAccessRecord.Read(value), value?.Json);
            await _server.ExportClaimsAsync(new ClaimExports(_known.ListAddresses()));
            return _known;
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <param name="change">Called again if the record was changed concurrently.</param>
    public async Task ChangeAsync(Func<ClaimAccessRecord, ClaimAccessRecord> change, CancellationToken cancellation)
    {
        for (var isStored = false; !isStored;)
        {
            var value = await _control.ReadAsync(ClaimAccessRecord.Key, cancellation);
            var json = change(ClaimAccessRecord.Read(value)).ToJson();
            isStored = json == value?.Json
                || await _control.CompareAndSetAsync(ClaimAccessRecord.Key, value?.Version ?? 0, json, cancellation) is not null;
        }

        await ReadAsync(cancellation);
    }

    public async ValueTask DisposeAsync()
    {
        if (_watch is not null) await _watch.DisposeAsync();
        _gate.Dispose();
    }
}
