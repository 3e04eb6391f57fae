using System.Collections.Immutable;
using Gateway.Replication.Slices;
using Gateway.Replication.Trays;

namespace Gateway.Simulation.Trays;

/// <summary>The owner of one epoch. After a takeover it goes on with its move and its old row, but commits nothing.</summary>
internal sealed class TrayOwner(TrayWorld world) : ITraySite
{
    private Task<bool> _moving = Task.FromResult(false);

    public Tray Row { get; private set; } = world.Row;

    private bool IsMoving => !_moving.IsCompleted;

    /// <summary>The move has stored what it could, and is asking or committing.</summary>
    public bool IsPastFill { get; private set; }

    public void Work(TrayPlan plan, TrayRules rules)
    {
        if (IsMoving) return;
        if (_moving.GetAwaiter().GetResult()) world.Moves++;

        IsPastFill = false;
        var change = plan.FindReason(Row, isCold: true) is { } reason ? plan.Decide(Row, 1000, isCold: true, reason) : null;
        _moving = change is null ? Task.FromResult(false) : new TrayMove(this, rules).RunAsync(change, default);
    }

    public async Task CommitAsync(Tray tray, CancellationToken cancellation)
    {
        var isCommitted = await world.LaterAsync(() => world.Owner == this && (world.Row = tray) == tray);
        if (!isCommitted) await new TaskCompletionSource().Task;
        Row = tray;
    }

    public IReadOnlyList<SliceRef> FindNeeded(TrayId tray) => world.Live;

    public Task<IReadOnlySet<SliceId>?> ListAsync(TrayId tray, Shard shard, CancellationToken cancellation) =>
        world.LaterAsync<IReadOnlySet<SliceId>?>(() => world.Nodes[shard.Node] is { IsUp: true } node
            ? Enumerable.Range(0, 16).Select(at => tray[at]).Where(slice => node.Lists(shard, slice)).ToHashSet()
            : null);

    public async Task FillAsync(IReadOnlyList<(SliceRef Slice, ImmutableArray<Shard> Shards)> missing, CancellationToken cancellation)
    {
        foreach (var (slice, shards) in missing)
        {
            if (!await world.LaterAsync(() => world.IsReadable(slice.Id, Row, node => !world.Nodes[node].IsUp))) continue;

            await Task.WhenAll(shards.Select(shard => world.LaterAsync(() =>
            {
                world.Nodes[shard.Node].Store(shard, slice.Id);
                return true;
            })));
        }

        IsPastFill = true;
    }

    public Task WaitForReadersAsync(CancellationToken cancellation) => world.WaitForReadersAsync();

    public Task DropAsync(TrayId tray, Shard shard, CancellationToken cancellation) => world.LaterAsync(() =>
    {
        world.Nodes[shard.Node].Drop(number => number == shard.Number);
        return true;
    });
}
