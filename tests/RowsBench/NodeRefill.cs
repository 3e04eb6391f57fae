using System.Diagnostics;
using Gateway.Replication.Disks;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Spreading;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Trays;

namespace Gateway.RowsBench;

/// <summary>What it costs to heal a node that has lost all its small slices.</summary>
internal static class NodeRefill
{
    public static async Task RunAsync(string directory, int slices)
    {
        await using (var volume = new LoopbackVolume(directory)) await FillAsync(volume, slices);
        var copy = CopyOf(directory, "n3");
        foreach (var file in Directory.GetFiles(copy, "slices-*")) File.Delete(file);

        var (status, taken) = await HealAsync(directory);
        await Console.Out.WriteLineAsync(
            $"{status.HealedSlices,11:N0} slices {status.HealedSlices / taken.TotalSeconds,8:N0}/s {(double)status.HealedSlices / CountFlushes(copy),6:N1} in a flush");
    }

    /// <summary>A new node gets the pieces of one that is lost, in a volume with 4+2.</summary>
    public static async Task RebuildAsync(string directory, int slices)
    {
        TimeSpan taken;
        await using (var volume = new LoopbackVolume(directory, nodeCount: 7))
        {
            await FillAsync(volume, slices);
            await ChangeAsync(volume.Owned, new() { Joins = [new("n4"), new("n5"), new("n6")], Protection = new Protection(4, 2), ColdAfter = TimeSpan.Zero });
            var watch = Stopwatch.StartNew();
            await ChangeAsync(volume.Owned, new() { Joins = [new("n7")], Leaves = [("n6", StorageState.Lost)] });
            taken = watch.Elapsed;
        }

        await Console.Out.WriteLineAsync($"{slices,11:N0} slices {slices / taken.TotalSeconds,8:N0}/s {(double)slices / CountFlushes(CopyOf(directory, "n7")),6:N1} in a flush");
    }

    private static string CopyOf(string directory, string node) => Directory.GetDirectories(Path.Join(directory, node, "volumes")).Single();

    private static async Task ChangeAsync(OwnedVolume volume, LayoutRequest request)
    {
        if (await volume.ChangeLayoutAsync(request with { Locate = node => node }, default) is { } refusal) throw new IOException(refusal.Message);
        while (volume.Status.Layout is not { IsCurrent: true, Work: null, CodedBytes: > 0 }) await Task.Delay(100);
    }

    private static async Task FillAsync(LoopbackVolume volume, int slices)
    {
        var (store, content) = (await volume.StartAsync(), new byte[2000]);
        await Parallel.ForAsync(0, slices, new ParallelOptions { MaxDegreeOfParallelism = 200 }, async (_, cancellation) =>
        {
            var (outcome, slice) = await store.WriteSliceAsync(content, null, 0, cancellation);
            if (outcome == StoreOutcome.Ok) outcome = await store.ExecuteAsync(new Refer(slice), cancellation);
            if (outcome != StoreOutcome.Ok) throw new IOException($"A write has failed: {outcome}");
        });
        await UntilHealedAsync(volume.Owned);
    }

    private static async Task<(VolumeStatus Status, TimeSpan Taken)> HealAsync(string directory)
    {
        await using var volume = new LoopbackVolume(directory);
        await volume.StartAsync();
        var watch = Stopwatch.StartNew();
        await UntilHealedAsync(volume.Owned);
        return (volume.Owned.Status, watch.Elapsed);
    }

    private static async Task UntilHealedAsync(OwnedVolume volume)
    {
        while (!volume.Status.Nodes.All(node => node is { IsUnchecked: false, OwedSlices: 0, PendingBytes: 0 })) await Task.Delay(100);
    }

    // The records of one flush have the same durable end.
    private static int CountFlushes(string directory)
    {
        using var disk = new LinuxDisk(directory);
        return disk.List().Sum(name =>
        {
            if (!SliceFormat.TryParseName(name, out var sequence)) return 0;

            using var file = SliceSegment.FileOf(disk, sequence, FileCache.Shared);
            return new SliceScan(new SliceSegment(sequence, file, file.Length)).FindRecords().DistinctBy(record => record.DurableEnd).Count();
        });
    }

    private sealed class Refer(SliceRef slice) : Mutation
    {
        public override void Execute(MutationContext context) => context.Reference(slice);
    }
}
