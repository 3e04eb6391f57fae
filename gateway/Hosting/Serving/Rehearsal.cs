using System.Net;
using Gateway.Cluster.Drills;
using Gateway.Identity.Users;
using Gateway.Nfs.Exports;
using Gateway.Replication.Links;
using Gateway.Replication.Store;
using Gateway.Settings;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Hosting.Serving;

/// <summary>
/// Warms up a gateway before it becomes a standby: it serves an empty volume in memory, on unannounced loopback
/// ports, to its own client. A process that serves for the first time needs a third of a second to load types and bind calls.
/// Without the warm-up this would happen during a takeover, while clients wait.
/// </summary>
internal static class Rehearsal
{
    private const string Volume = "rehearsal";

    private static readonly TimeSpan Writing = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(5);

    /// <summary>Only logs failures, because a failed warm-up merely slows down the first takeover.</summary>
    /// <returns>True if the client could read what it had written.</returns>
    public static async Task<bool> RunAsync(
        GatewayOptions options, ClusterSecret secret, UserDirectory users, TimeProvider time, ILogger logger, CancellationToken stop)
    {
        var began = time.GetTimestamp();
        try
        {
            await using var server = new FileServer(OptionsOf(options), secret, users, time, NullLoggerFactory.Instance);
            await server.OpenAsync(Volume, new MemoryVolumeStore(), stop);
            var client = new WriteProbe([server.Protocols!.NfsAddress], "/" + Volume, "file", AnswerMax, time);
            await client.BeginAsync(stop);
            using (var written = new CancellationTokenSource(Writing, time))
            using (var over = CancellationTokenSource.CreateLinkedTokenSource(written.Token, stop))
                await client.RunAsync(over.Token);

            var isRight = await client.EndAsync(stop);
            Log.Rehearsed(logger, (long)time.GetElapsedTime(began).TotalMilliseconds);
            return isRight;
        }
        catch (Exception failure) when (failure is StartException or IOException)
        {
            Log.NotRehearsed(logger, failure.Message);
            return false;
        }
    }

    private static GatewayOptions OptionsOf(GatewayOptions options) => options with
    {
        Listen = IPAddress.Loopback,
        NfsPort = 0,
        IsRehearsal = true,
        Exports = [ExportOptions.Default(Volume)],
        Smb = options.Smb with { Shares = [ShareOptions.Default(Volume)] },
    };
}
