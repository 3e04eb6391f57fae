using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>The slices that an entry refers to, or still may.</summary>
/// <remarks>Checks the written slices before the live ones, see <see cref="Replicas.WrittenSlices.Contains"/>.</remarks>
internal static class NeededSlices
{
    public static List<SliceRef> Of(RecoveredVolume volume, TrayId tray)
    {
        var written = tray.Epoch == volume.Identity.Epoch ? volume.Slices.Written.Of(tray) : [];
        using var snapshot = volume.Store.OpenSnapshot();
        return [.. LiveTrays.ReadSlices(snapshot, tray).Union(written)];
    }

    public static bool Contains(RecoveredVolume volume, SliceId slice)
    {
        if (volume.Slices.Written.Contains(slice)) return true;

        using var snapshot = volume.Store.OpenSnapshot();
        return SystemRows.TryFindLiveSlice(snapshot, slice, out _);
    }
}
