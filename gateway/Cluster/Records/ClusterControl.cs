using Gateway.Replication.Control;
using Gateway.Replication.Control.Etcd;
using Gateway.Settings;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Records;

/// <summary>The control plane that a process uses while it runs.</summary>
internal sealed class ClusterControl : IDisposable
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly IDisposable? _owned;
    private readonly Guid _cluster;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;

    private ClusterControl(
        IControlPlane plane, IDisposable? owned, Guid cluster, TimeProvider time, ILogger logger)
    {
        (Plane, _owned, _cluster, _time, _logger) = (plane, owned, cluster, time, logger);
    }

    public IControlPlane Plane { get; }

    /// <summary>Why the control plane is unreachable; null if it has responded, or has not been contacted yet.</summary>
    public string? Problem { get; private set; }

    /// <summary>Opens the control plane. Does not connect to etcd yet.</summary>
    /// <param name="cluster">The cluster whose values are used.</param>
    /// <exception cref="StartException">The directory is in use, or a file cannot be read.</exception>
    public static ClusterControl Open(
        ControlOptions options, string data, Guid cluster, TimeProvider time, ILoggerFactory loggers)
    {
        var logger = loggers.CreateLogger<ClusterControl>();
        try
        {
            if (options.Etcd is null)
            {
                var embedded = EmbeddedControlPlane.Open(DirectoryIn(data));
                return new ClusterControl(embedded, embedded, cluster, time, logger);
            }

            var credentials = options.CredentialsFile is { } file ? CredentialsFile.Read(file) : null;
            var etcd = new EtcdControlPlane(
                options.Etcd with { Credentials = credentials }, cluster, time, loggers.CreateLogger<EtcdControlPlane>());
            return new ClusterControl(etcd, etcd, cluster, time, logger);
        }
        catch (ControlPlaneException error)
        {
            throw new StartException(error.Message, error);
        }
    }

    /// <summary>Uses a control plane that something else owns.</summary>
    public static ClusterControl Borrow(IControlPlane plane, Guid cluster, TimeProvider time, ILoggerFactory loggers) =>
        new(plane, null, cluster, time, loggers.CreateLogger<ClusterControl>());

    /// <summary>The directory of the control plane within a data directory.</summary>
    public static string DirectoryIn(string data) => Path.Combine(data, "gateway", "control");

    /// <summary>Waits until the control plane responds, without a time limit, and checks its format and cluster.</summary>
    /// <exception cref="StartException">The values have another format, or belong to another cluster.</exception>
    public async Task WaitAsync(CancellationToken stop)
    {
        var waits = false;
        while (true)
        {
            try
            {
                await FoundAsync(stop);
                Problem = null;
                if (waits) Log.ControlPlaneAnswers(_logger);
                return;
            }
            catch (ControlPlaneException error)
            {
                if (!waits) Log.WaitsForControlPlane(_logger, error.Message);
                waits = true;
                Problem = error.Message.TrimEnd('.');
            }

            await Task.Delay(RetryDelay, _time, stop);
        }
    }

    public void Dispose() => _owned?.Dispose();

    private async Task FoundAsync(CancellationToken stop)
    {
        while (true)
        {
            if (await Plane.ReadAsync(ClusterRecord.Key, stop) is { } value)
            {
                var record = ClusterJson.Read(ClusterRecord.Key, value, ClusterJson.Default.ClusterRecord);
                if (record.Format == ClusterRecord.FormatMoved)
                    throw new StartException("the data directory belongs to a machine of a cluster: start it with nasgate up");
                if (record.IsSupported() && record.Cluster == _cluster) return;

                var version = FormatNeed.VersionOf(record.Format);
                throw new StartException(record.Cluster == _cluster
                    ? $"the control plane was written by version {version}, and this version of nasgate cannot read it"
                    : $"the control plane belongs to cluster {record.Cluster}, but the secret belongs to {_cluster}");
            }

            var first = new ClusterRecord { Format = ClusterRecord.FormatNow, Cluster = _cluster };
            var json = ClusterJson.Write(first, ClusterJson.Default.ClusterRecord);
            if (await Plane.CompareAndSetAsync(ClusterRecord.Key, 0, json, stop) is not null) return;
        }
    }
}
