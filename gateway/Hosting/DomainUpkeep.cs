using Gateway.Cluster.Domain;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Records;
using Gateway.Identity.Users.Domains;
using Gateway.Replication.Control;
using Microsoft.Extensions.Logging;

namespace Gateway.Hosting;

/// <summary>Follows the record of the domain, and tests the keys. The first gateway also rotates them.</summary>
internal sealed class DomainUpkeep : IAsyncDisposable
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RotationPause = TimeSpan.FromMinutes(10);

    private readonly GatewayParts _gateway;
    private readonly ILogger _logger;
    private readonly ControlWatch _watch;
    private readonly Reconciler _steps;
    private long? _rotatedAt;

    // Two loops, because a block or a new key must not wait for a controller.
    public DomainUpkeep(GatewayParts gateway, ILogger logger)
    {
        (_gateway, _logger) = (gateway, logger);
        _watch = new ControlWatch(gateway.Control, DomainRecord.Key, LearnAsync, gateway.Loops, logger);
        _steps = new Reconciler("maintain the domain's keys", gateway.Control, DomainRecord.Key, Period, StepAsync, gateway.Loops, logger);
    }

    private DomainParts Domain => _gateway.Domain;

    public async ValueTask DisposeAsync()
    {
        await _steps.DisposeAsync();
        await _watch.DisposeAsync();
    }

    private Task LearnAsync(ControlView view, CancellationToken cancellation) =>
        _gateway.Users.Domain.Learn(view.Values.GetValueOrDefault(DomainRecord.Key))?.Record.Keys?.Pending is null
            ? Task.CompletedTask
            : Domain.Rotation.ConfirmAsync(_gateway.Options.Name, cancellation);

    private async Task StepAsync(CancellationToken cancellation)
    {
        if (_gateway.Users.Domain.Newest?.Record.FindNeed() is not { } need) return;

        // A recovery may have put the record into a new control plane.
        if (_gateway.Formats.Allows(need)) await _gateway.Formats.RaiseAsync(_gateway.Control, need, cancellation);
        if (await _gateway.Users.Domain.ReadAsync(cancellation) is not { Record.Keys: { } keys } domain) return;

        await Domain.Slices.AssignAsync([], cancellation);
        if (Domain.Health.IsDue) await Domain.Health.TestAsync(cancellation);
        if (domain.Keytab is null || !_gateway.Gateways.IsFirst) return;

        await Domain.Rotation.DropOldKeysAsync(cancellation);
        await TryAsync("look up blocked names", Domain.Blocks.ResolveAsync(cancellation));
        if (!Domain.Rotation.IsDue(keys) || (_rotatedAt is { } at && _gateway.Time.GetElapsedTime(at) < RotationPause)) return;

        _rotatedAt = _gateway.Time.GetTimestamp();
        Domain.Health.RotationFailure = await TryAsync("rotate the domain's keys", Domain.Rotation.RotateAsync(cancellation));
        if (Domain.Health.RotationFailure is null) Log.KeysRotated(_logger, domain.Record.Realm);
    }

    /// <summary>Returns why the work has failed, or null.</summary>
    private async Task<string?> TryAsync(string what, Task work)
    {
        try
        {
            await work;
            return null;
        }
        catch (Exception error) when ((DomainFailures.Explain(error) ?? error as OperationException) is { } failure)
        {
            LoopState.LogRetry(_logger, what, failure.Message);
            return failure.Message;
        }
    }
}
