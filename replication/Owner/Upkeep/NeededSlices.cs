using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>The slices that an entry refers to, or still may, and those that a backup has yet to send.</summary>
/// <remarks>Checks the written slices before the live ones, see <see cref="Replicas.WrittenSlices.Contains"/>.</remarks>
internal static class NeededSlices
{
    public static List<SliceRef> Of(RecoveredVolume volume, TrayId tray)
    {
        var written = tray.Epoch == volume.Identity.Epoch ? volume.Slices.Written.Of(tray) : [];
        using var snapshot = volume.Store.OpenSnapshot();
        return [.. LiveTrays.ReadSlices(snapshot, tray).Union(written).Union(volume.Slices.Holds.Of(tray))];
    }

    /// <summary>The next durable ones, in the order of their ids.</summary>
    public static List<SliceRef> After(RecoveredVolume volume, SliceId after, int countMax)
    {
        // Earlier epochs have no written slices, and listing those takes the lock of the clients' writes.
        if (after.Epoch < volume.Identity.Epoch)
        {
            var live = ReadLive(volume, after, countMax);
            if (live.Count == countMax && live[^1].Id.Epoch < volume.Identity.Epoch) return [.. live];
        }

        var written = volume.Slices.Written.ListDurable(after, countMax);
        return [.. ReadLive(volume, after, countMax).UnionBy(written, slice => slice.Id).OrderBy(slice => slice.Id).Take(countMax)];
    }

    public static bool Contains(RecoveredVolume volume, SliceId slice)
    {
        if (volume.Slices.Written.Contains(slice)) return true;

        using var snapshot = volume.Store.OpenSnapshot();
        return SystemRows.TryFindLiveSlice(snapshot, slice, out _) || volume.Slices.Holds.Contains(slice);
    }

    private static ArraySegment<SliceRef> ReadLive(RecoveredVolume volume, SliceId after, int countMax)
    {
        using var snapshot = volume.Store.OpenSnapshot();
        var live = new SliceRef[countMax];
        return new(live, 0, SystemRows.ReadLiveSlices(snapshot, after, live));
    }
}
