using Gateway.Replication.Links;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>
/// Brings a new slice to one node from the node before it in the chain. If that fails or takes too long, the owner sends it.
/// </summary>
/// <remarks>Used once. An outcome is the node's own answer to a write, and null if there is none.</remarks>
internal sealed class RelayHop(WriteLoad source, WriteLoad target, TimeProvider time)
{
    private readonly long _began = time.GetTimestamp();

    public required Func<Task<NodeOutcome?>> PullAsync { get; init; }

    public required Func<Task<NodeOutcome?>> SendAsync { get; init; }

    /// <summary>Whether a client still waits for the slice.</summary>
    public required Func<bool> IsAwaited { get; init; }

    public RelayRules Rules { get; init; } = RelayRules.Correct;

    public async Task<NodeOutcome?> RunAsync(Task<NodeOutcome?> atSource)
    {
        if (!await IsInTimeAsync(atSource) && Rules.SendsIfSourceIsLate)
        {
            source.NoteLate(time.GetElapsedTime(_began));
            return await SendAsync();
        }

        if (await atSource != NodeOutcome.Ok) return await SendAsync();

        var pull = PullAsync();
        if (!Rules.AwaitsTarget) return NodeOutcome.Ok;

        // Without a waiting client, the node's own time limit for a pull is enough.
        if (await IsInTimeAsync(pull) || !IsAwaited() || !Rules.SendsIfPullIsLate)
            return await pull ?? (Rules.SendsAfterFailure ? await SendAsync() : null);

        var send = SendAsync();
        return await await Task.WhenAny(pull, send) ?? await send;
    }

    // The patience grows while a burst fills the line.
    private async Task<bool> IsInTimeAsync(Task step)
    {
        while (!step.IsCompleted && target.PatienceBehind(source) - time.GetElapsedTime(_began) is { TotalMilliseconds: >= 1 } left)
            await step.WaitAsync(left, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return step.IsCompleted;
    }
}
