using System.Runtime.CompilerServices;
using Gateway.Replication.Backups;
using Gateway.Replication.Journal;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Simulation.Backups;

/// <summary>A volume as its writer reads it. Reads take time, in which the volume changes.</summary>
internal sealed class SimulatedSource(BackupWorld world, SimulatedVolume volume) : IBackupSource
{
    public ulong Epoch => volume.Epoch;

    public IRowSnapshot OpenSnapshot() => volume.Rows.OpenSnapshot();

    public async ValueTask<bool> ConfirmAsync(CancellationToken cancellation)
    {
        var isOwner = !volume.IsDeposed;
        await world.PauseAsync();
        return isOwner;
    }

    public async IAsyncEnumerable<JournalEntry> ReadJournalAsync(ulong after, ulong end, [EnumeratorCancellation] CancellationToken cancellation)
    {
        for (var index = after + 1; index <= end; index++)
        {
            if (index % 16 == 0) await world.PauseAsync();
            if (volume.FindEntry(index) is not { } entry) yield break;
            yield return entry;
        }
    }

    public async Task<Checkpoint?> WriteCheckpointAsync(CancellationToken cancellation)
    {
        await world.PauseAsync();
        if (volume.IsDeposed || world.AreNodesAway) return null;
        volume.Scrub();
        var manifest = volume.WriteCheckpoint();
        if (world.Rule == BackupRule.WholeBeforeCheckpointEntry) world.Clock.After(TimeSpan.FromMinutes(1), () => volume.Record(manifest, trims: true));
        else volume.Record(manifest, trims: true);
        return manifest;
    }

    public ISliceHold Hold()
    {
        volume.Holds.Add(new SimulatedHold(volume) { IsLost = !world.HasHolds });
        return volume.Holds[^1];
    }

    public async ValueTask<StoreOutcome> ReadSliceAsync(SliceRef slice, int offset, Memory<byte> destination, CancellationToken cancellation)
    {
        await world.PauseAsync();
        if (world.AreNodesAway && slice.Id.Sequence % 2 == 0) return world.Rule == BackupRule.UnreachableIsDamage ? StoreOutcome.Damaged : StoreOutcome.Unavailable;
        if (world.Facts.Lost.Contains(slice) || !volume.IsStored(slice) && world.Rule != BackupRule.WholeBeforeCheckpointEntry) return StoreOutcome.Damaged;
        world.Facts.Content[slice].AsMemory(offset, destination.Length).CopyTo(destination);
        return StoreOutcome.Ok;
    }
}
