using System.Collections.Immutable;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Trays;

/// <summary>Changes the shards of a closed tray: add, ask, take away (layout.md §5). It may end at any point without a loss.</summary>
internal sealed class TrayMove(ITraySite site, TrayRules rules)
{
    /// <summary>False if a node lacks something in the end. Its shard stays pending, and the next attempt goes on with it.</summary>
    public async Task<bool> RunAsync(TrayChange change, CancellationToken cancellation)
    {
        var (tray, added) = (change.Tray, change.Added);
        if (!added.SequenceEqual(tray.Pending))
        {
            var next = added.Aggregate(tray.NextNumber, (number, shard) => Math.Max(number, shard.Number + 1));
            var named = tray with { Pending = added, NextNumber = next };
            if (rules.NamesBeforeFilling) await CommitAsync(tray, named, cancellation);
            tray = named;
        }

        if (change.Target.SequenceEqual(tray.Shards)) return true;

        // A shard that replaces another is complete by itself. Only if shards just go does it matter what the others have.
        var asked = change.Target.Length < tray.Shards.Length && rules.AsksStayingShards ? change.Target : added;
        var needed = site.FindNeeded(tray.Id);
        Invariant.Holds(needed.Count == 0 || !change.Target.IsEmpty, "Only a tray without slices is deleted.");
        if (await FindMissingAsync(tray.Id, needed, asked, cancellation) is not { } missing) return false;

        await site.FillAsync(missing, cancellation);
        if (!await AreCompleteAsync(tray.Id, asked, cancellation)) return false;

        // The new shards may lack what was discarded until now. A node may fail during the wait, so they are asked again.
        if (rules.WaitsForReaders) await site.WaitForReadersAsync(cancellation);
        if (!await AreCompleteAsync(tray.Id, asked, cancellation)) return false;

        await CommitAsync(tray, tray with { Shards = change.Target, Pending = [] }, cancellation);
        return true;
    }

    private async Task<bool> AreCompleteAsync(TrayId tray, ImmutableArray<Shard> shards, CancellationToken cancellation) =>
        !rules.AsksAddedShards || await FindMissingAsync(tray, site.FindNeeded(tray), shards, cancellation) is [];

    private async Task<List<(SliceRef Slice, ImmutableArray<Shard> Shards)>?> FindMissingAsync(
        TrayId tray, IReadOnlyList<SliceRef> needed, ImmutableArray<Shard> shards, CancellationToken cancellation)
    {
        var held = await Task.WhenAll(shards.Select(shard => site.ListAsync(tray, shard, cancellation)));
        if (Array.IndexOf(held, null) >= 0) return null;

        return [.. needed.Select(slice => (slice, Shards: shards.Where((_, at) => !held[at]!.Contains(slice.Id)).ToImmutableArray()))
            .Where(missing => !missing.Shards.IsEmpty)];
    }

    private async Task CommitAsync(Tray before, Tray after, CancellationToken cancellation)
    {
        if (!rules.DropsAfterCommit) await DropAsync();
        await site.CommitAsync(after, cancellation);
        await DropAsync();

        Task DropAsync() =>
            Task.WhenAll(before.AllShards.Except(after.AllShards).Select(shard => site.DropAsync(before.Id, shard, cancellation)));
    }
}
