using System.Collections.Concurrent;
using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Gateway.Settings;
using Microsoft.Extensions.Logging;

namespace Gateway.Hosting.Serving;

/// <summary>
/// Follows the exports, shares and stopped volumes of the control plane while the gateway serves. If it no longer has exports or shares,
/// those of the configuration are used again. A record that is unreadable or invalid changes nothing.
/// </summary>
internal sealed class SharingWatch : IAsyncDisposable
{
    /// <summary>A volume that is stuck must not hold up the answer to a change. The change is stored, and takes effect later.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<string, long> _followed = new();
    private readonly ControlWatch _exports;
    private readonly ControlWatch _shares;
    private readonly ControlWatch _stopped;
    private TaskCompletionSource _next = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <param name="configured">The options with the exports and shares of the configuration.</param>
    /// <param name="server">Started with the exports and shares that the control plane had then.</param>
    public SharingWatch(IControlPlane control, GatewayOptions configured, FileServer server, BackgroundLoops loops, ILogger logger)
    {
        _exports = Follow(
            ExportsRecord.Key, configured.Exports, SharingRecords.ReadExports, server.ExportAsync, export => export.Path);
        _shares = Follow(
            SharesRecord.Key, configured.Smb.Shares, SharingRecords.ReadShares, server.ShareAsync, share => share.Name);
        _stopped = new ControlWatch(
            control, StoppedVolumes.Prefix, (view, _) => server.SetStoppedAsync(StoppedVolumes.Read(view)), loops, logger);

        ControlWatch Follow<T>(
            string key, IReadOnlyList<T> otherwise, Func<ControlValue, IReadOnlyList<T>> read, Func<IReadOnlyList<T>, Task> apply,
            Func<T, string> name)
        {
            return new ControlWatch(control, key, LearnAsync, loops, logger);

            async Task LearnAsync(ControlView view, CancellationToken cancellation)
            {
                var value = view.Values.GetValueOrDefault(key);

                // 0 stands for no record. In this case the server was started with the configuration.
                var version = value?.Version ?? 0;
                if (version == _followed.GetValueOrDefault(key)) return;

                try
                {
                    var said = value is null ? otherwise : read(value);
                    await apply(said);
                    var source = value is null ? "the configuration" : "the control plane";
                    Cluster.Records.Log.Follows(logger, key, string.Join(", ", said.Select(name)), source);
                }
                catch (StartException error)
                {
                    Cluster.Records.Log.RecordNotFollowed(logger, error.Message);
                }

                _followed[key] = version;
                Interlocked.Exchange(ref _next, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
            }
        }
    }

    /// <summary>Waits a short while until this gateway follows that version of the exports or shares, or a later one.</summary>
    public async Task WaitForAsync(string key, long version, TimeProvider time, CancellationToken cancellation)
    {
        var late = Task.Delay(WaitMax, time, cancellation);
        while (!late.IsCompleted)
        {
            // In this order, a change between the two is not missed.
            var next = Volatile.Read(ref _next).Task;
            if (_followed.GetValueOrDefault(key) >= version) return;
            await Task.WhenAny(next, late);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _exports.DisposeAsync();
        await _shares.DisposeAsync();
        await _stopped.DisposeAsync();
    }
}
