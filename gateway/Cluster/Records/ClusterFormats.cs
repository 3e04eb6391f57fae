using Gateway.Replication.Control;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Cluster.Records;

/// <summary>Decides which formats a gateway may write, from the versions of the other processes (formats.md).</summary>
/// <remarks>
/// Any thread. Every gateway also keeps the <see cref="VersionRecord"/> of all gateways, because older ones write none. When no gateway is
/// older, it raises the format of the <see cref="ClusterRecord"/>, so that none can start later.
/// </remarks>
internal sealed class ClusterFormats : IAsyncDisposable
{
    /// <summary>How long a stopped gateway still counts.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromDays(1);

    /// <summary>The same for a pod, whose name returns only if its container is restarted.</summary>
    private static readonly TimeSpan PodMemory = TimeSpan.FromMinutes(5);

    /// <summary>Changes of membership and the end of <see cref="Memory"/> are noticed within this time.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);
    private static readonly FormatNeed[] Raisable =
    [
        .. Enumerable.Range(ClusterRecord.FormatRaisedMin, FormatNeed.Newest - ClusterRecord.FormatRaisedMin + 1).Reverse()
            .Select(format => new FormatNeed("this version", format)),
    ];

    private readonly IControlPlane? _control;
    private readonly string _own;
    private readonly TimeSpan _memory;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly ControlWatch[] _watches = [];
    private readonly BackgroundLoop? _loop;
    private volatile ProcessVersions _known;

    private ClusterFormats(IControlPlane? control, string own, ProcessVersions known, BackgroundLoops loops, ILogger logger, bool arePods)
    {
        _memory = arePods ? PodMemory : Memory;
        (_control, _own, _known, _time, _logger) = (control, own, known.WithOwn(own), loops.Time, logger);
        if (control is null) return;

        // The watches report an unreachable control plane.
        var loop = _loop = new BackgroundLoop("update the versions of the processes", loops, NullLogger.Instance);
        loop.Start(Period, stop => FollowAsync(control, stop), Timeout.InfiniteTimeSpan);
        _watches = [Watch(GatewayRecord.Prefix), Watch(VersionRecord.Prefix)];

        ControlWatch Watch(string prefix) => new(control, prefix, loop, loops, logger);
    }

    /// <summary>As last read. They stay in use while the control plane is unreachable.</summary>
    public IReadOnlyList<ProcessVersion> Processes => _known.All;

    /// <param name="control">Null for the embedded control plane, in which no other process can register.</param>
    /// <param name="own">The name of this gateway.</param>
    /// <param name="arePods">The gateways are pods of a Deployment.</param>
    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    public static async Task<ClusterFormats> StartAsync(
        IControlPlane? control, string own, BackgroundLoops loops, ILogger logger, bool arePods, CancellationToken cancellation)
    {
        var known = control is null ? new ProcessVersions([]) : await ProcessVersions.ReadAsync(control, cancellation);
        return new(control, own, known, loops, logger, arePods);
    }

    /// <summary>Answers from memory, for work that no administrator has asked for.</summary>
    public bool Allows(FormatNeed need) => _known.Allows(need);

    /// <summary>Reads the versions again, and checks them.</summary>
    /// <exception cref="OperationException">A process is too old. The message names it.</exception>
    /// <exception cref="ControlPlaneException">The control plane is unreachable, and a process was last known to be too old.</exception>
    public async Task RequireAsync(FormatNeed need, CancellationToken cancellation)
    {
        if (_control is null) return;

        try
        {
            (await ProcessVersions.ReadAsync(_control, cancellation)).WithOwn(_own).Require(need);
        }
        catch (ControlPlaneException) when (Allows(need))
        {
            // No gateway can start without the control plane, and quotas or a restore do not need it otherwise.
        }
    }

    /// <summary>The same for everything that a change adds to the shares, the exports or the cluster's settings.</summary>
    public async Task RequireAsync(string key, ControlValue? before, string after, CancellationToken cancellation)
    {
        foreach (var need in RecordNeeds.OfChange(key, before?.Json, after)) await RequireAsync(need, cancellation);
    }

    /// <summary>
    /// Makes sure that no gateway without the feature can start. With the embedded control plane, that happens only on this call.
    /// </summary>
    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    public async Task RaiseAsync(IControlPlane control, FormatNeed need, CancellationToken cancellation)
    {
        while (await control.ReadAsync(ClusterRecord.Key, cancellation) is { } value
            && ClusterJson.Read(ClusterRecord.Key, value, ClusterJson.Default.ClusterRecord) is var record && record.Format < need.Format)
        {
            var json = ClusterJson.Write(record with { Format = need.Format }, ClusterJson.Default.ClusterRecord);
            var version = FormatNeed.VersionOf(need.Format);
            if (await control.CompareAndSetAsync(ClusterRecord.Key, value.Version, json, cancellation) is not null)
                Log.FormatRaised(_logger, version);
        }
    }

    /// <summary>The same for background work. False while a gateway is older, or the control plane is unreachable.</summary>
    public async Task<bool> TryRaiseAsync(IControlPlane control, FormatNeed need, CancellationToken cancellation)
    {
        if (!Allows(need)) return false;
        try
        {
            await RaiseAsync(control, need, cancellation);
            return true;
        }
        catch (ControlPlaneException)
        {
            return false;
        }
    }

    /// <summary>Stops counting a gateway that will not be started again.</summary>
    /// <exception cref="OperationException">The gateway is running, or unknown.</exception>
    /// <exception cref="ControlPlaneException">It is unknown whether the gateway was forgotten.</exception>
    public async Task ForgetGatewayAsync(string name, CancellationToken cancellation)
    {
        if (name == _own || (_control is not null && await _control.ReadAsync(GatewayRecord.Prefix + name, cancellation) is not null))
            throw OperationException.Conflict($"gateway {name} is running, or stopped moments ago", "stop it first");

        if (_control is null || !await _control.DeleteAsync(VersionRecord.GatewayPrefix + name, cancellation))
            throw OperationException.NotFound("gateway", name);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var watch in _watches) await watch.DisposeAsync();
        if (_loop is not null) await _loop.DisposeAsync();
    }

    private async Task FollowAsync(IControlPlane control, CancellationToken cancellation)
    {
        // Reading comes first, because a control plane that is full still answers.
        var known = _known = (await ProcessVersions.ReadAsync(control, cancellation)).WithOwn(_own);
        await RememberGatewaysAsync(control, cancellation);
        if (Raisable.FirstOrDefault(known.Allows) is { } common) await RaiseAsync(control, common, cancellation);
    }

    // The records are read before the presences. So a write that succeeds is based on presences that are newer than the record it replaces.
    private async Task RememberGatewaysAsync(IControlPlane control, CancellationToken cancellation)
    {
        var records = (await control.ListAsync(VersionRecord.GatewayPrefix, cancellation)).Values
            .ToDictionary(pair => pair.Key[VersionRecord.GatewayPrefix.Length..], pair => pair.Value);
        var running = (await control.ListAsync(GatewayRecord.Prefix, cancellation)).Values
            .ToDictionary(pair => pair.Key[GatewayRecord.Prefix.Length..], pair => VersionRecord.Of(KnownGateways.Read(pair.Value)));
        var now = _time.GetUtcNow();
        foreach (var name in records.Keys.Union(running.Keys))
        {
            var (key, value) = (VersionRecord.GatewayPrefix + name, records.GetValueOrDefault(name));
            var before = VersionRecord.Read(value);
            var after = running.GetValueOrDefault(name) ?? before with { Stopped = before.Stopped ?? now };
            if (now - after.Stopped > _memory) await control.DeleteAsync(key, value!.Version, cancellation);
            else if (value is null || after != before)
                await control.CompareAndSetAsync(key, value?.Version ?? 0, after.ToJson(), cancellation);
        }
    }
}
