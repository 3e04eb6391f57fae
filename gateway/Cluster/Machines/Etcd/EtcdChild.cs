using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Security.Cryptography;
using Gateway.Replication.Control.Etcd;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines.Etcd;

/// <summary>The member of etcd on this machine. It is restarted when it ends, as long as it has its data.</summary>
/// <remarks>
/// One caller at a time starts and stops it. The program is looked for before each start, because an upgrade may have replaced it.
/// </remarks>
internal sealed class EtcdChild(EtcdSite site, ILogger logger) : IAsyncDisposable
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(10);

    /// <summary>A run of this length is not a failed start.</summary>
    private static readonly TimeSpan StableRun = TimeSpan.FromSeconds(30);

    [SuppressMessage("Usage", "CA2213", Justification = "DisposeAsync disposes it through a local variable.")]
    private CancellationTokenSource? _stopping;
    private Task _running = Task.CompletedTask;
    private volatile int _failures;
    private volatile string? _lastFailure;
    private volatile string? _refusal;
    private volatile Version? _clusterVersion;
    private long _began;

    /// <summary>It runs, or will be restarted.</summary>
    public bool IsActive => !_running.IsCompleted;

    /// <summary>How many runs in a row ended early.</summary>
    public int Failures => _failures;

    /// <summary>Why the last run ended; null if none has.</summary>
    public string? LastFailure => _lastFailure;

    /// <summary>Why the program that was last found must not run; null if it may.</summary>
    public string? Refusal => _refusal;

    /// <summary>Why the member does not run, or ends again and again; null if it seems well.</summary>
    public string? Problem =>
        _refusal ?? (_failures > 1 && site.Time.GetElapsedTime(Volatile.Read(ref _began)) < StableRun ? _lastFailure : null);

    /// <summary>As other members have told it. Until then the version in the member's own database counts.</summary>
    public Version? ClusterVersion
    {
        get => _clusterVersion;
        set => _clusterVersion = value;
    }

    /// <summary>The random token gives the cluster an id of its own, so the members of an earlier one cannot talk to it.</summary>
    public void Found() =>
        Start([Alone, "--initial-cluster-state=new", $"--initial-cluster-token={RandomNumberGenerator.GetHexString(32)}"]);

    /// <param name="members">All members, including this one.</param>
    public void Join(IEnumerable<EtcdPeer> members)
    {
        var named = members.Select(peer => peer.Url == site.PeerUrl ? $"{site.Name}={peer.Url}" : $"{peer.Id:x}={peer.Url}");
        Start([$"--initial-cluster={string.Join(',', named)}", "--initial-cluster-state=existing"]);
    }

    public void Resume() => Start(Existing);

    /// <summary>Returns the program if it may run, and otherwise sets <see cref="Refusal"/>. The member must not be running.</summary>
    public Task<EtcdProgram?> CheckProgramAsync() => Task.Run(() =>
    {
        var (program, refusal) = Inspect();
        if (refusal is not null && refusal != _refusal) Log.NotStarted(logger, refusal);
        _refusal = refusal;
        return refusal is null ? program : null;
    });

    public async ValueTask DisposeAsync()
    {
        if (_stopping is not { } stopping) return;

        _stopping = null;
        await stopping.CancelAsync();
        await _running;
        stopping.Dispose();
    }

    private string Alone => $"--initial-cluster={site.Name}={site.PeerUrl}";

    // With data, etcd ignores both. Without, it fails instead of founding a cluster.
    private string[] Existing => [Alone, "--initial-cluster-state=existing"];

    private void Start(string[] first)
    {
        if (IsActive) throw new InvalidOperationException("etcd is running.");

        // Each new member gets the short pauses. OwnSeat limits how often there is one.
        _failures = 0;
        _stopping?.Dispose();
        _stopping = new CancellationTokenSource();
        _running = RunAsync(first, _stopping.Token);
    }

    private (EtcdProgram? Program, string? Refusal) Inspect()
    {
        try
        {
            var program = site.FindProgram();
            return (program, EtcdVersions.FindMismatch(program.Version, _clusterVersion ?? site.Files.ReadClusterVersion()));
        }
        catch (StartException error)
        {
            return (null, error.Message);
        }
    }

    private async Task RunAsync(string[] initial, CancellationToken stop)
    {
        do
        {
            if (await CheckProgramAsync() is not { } program)
            {
                await Task.Delay(PauseMax, site.Time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                continue;
            }

            Volatile.Write(ref _began, site.Time.GetTimestamp());
            var process = new EtcdProcess(program, [.. Arguments(program), .. initial], logger);
            await ((Task)process.Ended).WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await process.StopAsync(site.Time);
            if (stop.IsCancellationRequested) break;

            var before = _lastFailure;
            _lastFailure = EtcdVersions.Explain(await process.Ended);
            _failures = site.Time.GetElapsedTime(_began) < StableRun ? _failures + 1 : 1;
            var pause = TimeSpan.FromTicks(Math.Min(PauseMax.Ticks, PauseMin.Ticks << Math.Min(_failures - 1, 8)));
            await Task.Delay(pause, site.Time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            // Logged after the pause: a member that was removed ends too, and is stopped meanwhile.
            if (!stop.IsCancellationRequested && (_failures == 1 || _lastFailure != before)) Log.Ended(logger, _lastFailure);
            initial = Existing;
        }
        while (!stop.IsCancellationRequested && site.Files.HasData);

        if (stop.IsCancellationRequested) _failures = 0;
    }

    private string[] Arguments(EtcdProgram program)
    {
        var directory = site.Directory;
        return
        [
            $"--name={site.Name}", $"--data-dir={site.Files.Data}",
            $"--listen-client-urls={site.ListenUrl}", $"--advertise-client-urls={site.ClientUrl}",
            $"--listen-peer-urls={site.PeerUrl}", $"--initial-advertise-peer-urls={site.PeerUrl}",
            $"--cert-file={directory.CertificateFile}", $"--key-file={directory.KeyFile}",
            $"--trusted-ca-file={directory.AuthorityFile}", $"--client-crl-file={directory.RevocationFile}", "--client-cert-auth",
            $"--peer-cert-file={directory.CertificateFile}", $"--peer-key-file={directory.KeyFile}",
            $"--peer-trusted-ca-file={directory.AuthorityFile}", $"--peer-crl-file={directory.RevocationFile}", "--peer-client-cert-auth",

            // A machine with several addresses may connect from one that its certificate does not name.
            program.Version < new Version(3, 6)
                ? "--experimental-peer-skip-client-san-verification"
                : "--peer-skip-client-san-verification",
            "--enable-grpc-gateway=false", "--logger=zap", "--log-level=warn", "--log-outputs=stderr",

            // With pre-vote, a member that was slow or cut off cannot depose a leader that the others still hear.
            "--heartbeat-interval=50", "--election-timeout=500", "--pre-vote",

            // MembershipRule checks the quorum. etcd's own check refuses a learner while any voter is offline.
            "--strict-reconfig-check=false",
            "--snapshot-count=5000", "--max-snapshots=2", "--max-wals=2",
            string.Create(CultureInfo.InvariantCulture, $"--quota-backend-bytes={site.QuotaBytes}"),
        ];
    }
}
