using System.Collections.Concurrent;
using System.Text.Json;
using Gateway.Replication.Control;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Records;

/// <summary>The other gateways of the cluster: those that run, and for a day those that have stopped. Any thread.</summary>
internal sealed class KnownGateways : IAsyncDisposable
{
    private static readonly TimeSpan Memory = TimeSpan.FromDays(1);

    private readonly ConcurrentDictionary<string, KnownGateway> _known = new();
    private readonly string _own;
    private readonly TimeProvider _time;
    private readonly ControlWatch _watch;

    public KnownGateways(IControlPlane control, string own, BackgroundLoops loops, ILogger logger)
    {
        (_own, _time) = (own, loops.Time);
        _watch = new ControlWatch(control, GatewayRecord.Prefix, LearnAsync, loops, logger);
    }

    /// <summary>Returns true for a gateway that is known not to come back. It is forgotten as soon as it has stopped.</summary>
    public Func<string, bool> IsRemoved { get; init; } = _ => false;

    public IEnumerable<KnownGateway> Others =>
        _known.Values.Where(other => !IsForgotten(other)).OrderBy(other => other.Name, StringComparer.Ordinal);

    /// <summary>True on exactly one running gateway, which sends the notifications for alerts that all of them see.</summary>
    public bool IsFirst => Others.All(other => other.GoneSince is not null || string.CompareOrdinal(_own, other.Name) < 0);

    public KnownGateway? Find(string name) => _known.GetValueOrDefault(name);

    public ValueTask DisposeAsync() => _watch.DisposeAsync();

    /// <summary>Ignores the fields of later versions. A gateway with an invalid record is shown as not responding.</summary>
    public static GatewayRecord Read(ControlValue value)
    {
        try
        {
            return JsonSerializer.Deserialize<GatewayRecord>(value.Json, JsonSerializerOptions.Web) ?? throw new JsonException();
        }
        catch (JsonException)
        {
            return new GatewayRecord { Address = "" };
        }
    }

    private bool IsForgotten(KnownGateway other) =>
        other.GoneSince is { } since && (_time.GetUtcNow() - since > Memory || IsRemoved(other.Name));

    private Task LearnAsync(ControlView view, CancellationToken cancellation)
    {
        foreach (var (name, other) in _known.Where(known => !view.Values.ContainsKey(GatewayRecord.Prefix + known.Key)))
        {
            if (IsForgotten(other)) _known.TryRemove(name, out _);
            else _known[name] = other with { GoneSince = other.GoneSince ?? _time.GetUtcNow() };
        }

        foreach (var (key, value) in view.Values)
        {
            var name = key[GatewayRecord.Prefix.Length..];
            if (name != _own) _known[name] = new KnownGateway(name, Read(value), null);
        }

        return Task.CompletedTask;
    }
}

internal sealed record KnownGateway(string Name, GatewayRecord Record, DateTimeOffset? GoneSince);
