using Gateway.Replication.Control;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Records;

/// <summary>Keeps the presence of a gateway in the control plane, and renews it when it was lost. It is only for information.</summary>
internal sealed class GatewayAnnouncement : IAsyncDisposable
{
    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly IControlPlane _control;
    private readonly string _gateway;
    private readonly string _json;
    private readonly ILogger _logger;
    private readonly BackgroundLoop _loop;

    public GatewayAnnouncement(
        IControlPlane control, string gateway, string address, BackgroundLoops loops, ILogger logger, string? console = null,
        bool? isEncrypted = null)
    {
        (_control, _gateway, _logger) = (control, gateway, logger);
        var record = new GatewayRecord
        {
            Address = address,
            Console = console,
            KnowsQuotas = true,
            Format = FormatNeed.Newest,
            Version = ProcessVersions.OwnVersion,
            Encrypted = isEncrypted,
        };
        _json = ClusterJson.Write(record, ClusterJson.Default.GatewayRecord);
        _loop = new BackgroundLoop($"announce gateway {gateway}", loops, logger) { RetryMax = RetryDelay };
        _loop.Start(AnnounceAsync);
    }

    public ValueTask DisposeAsync() => _loop.DisposeAsync();

    /// <summary>Announces the gateway, and waits until the presence is lost.</summary>
    private async Task<TimeSpan> AnnounceAsync(CancellationToken stop)
    {
        await using var presence = await _control.AnnounceAsync(GatewayRecord.Prefix + _gateway, _json, TimeToLive, stop)
            ?? throw OperationException.Conflict("a gateway with this name is running, or stopped moments ago");
        Log.Announced(_logger, _gateway);
        _loop.NoteSuccess();
        await presence.Lost.WaitAsync(stop);
        return RetryDelay;
    }
}
