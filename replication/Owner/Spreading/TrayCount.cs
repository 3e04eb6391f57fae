using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Spreading;

/// <summary>Reads the rows of all trays into a <see cref="TrayCensus"/>, and decides which are closed and which are cold.</summary>
/// <remarks>One loop.</remarks>
internal sealed class TrayCount(RecoveredVolume recovered, TraySizes sizes, TrayAdoption adoption, TimeProvider time)
{
    /// <summary>No tray is open for longer, and on a nearly full volume none stays in copies for longer.</summary>
    private const long HurriedSeconds = 3600;

    private OpenTrays Trays => recovered.Slices.Trays;

    /// <summary>Reads the sizes of the trays of earlier epochs. The first count would do that under one snapshot, and to its end.</summary>
    public async Task MeasureEarlierAsync(CancellationToken cancellation)
    {
        List<TrayId> trays;
        using (var rows = recovered.Store.OpenSnapshot()) trays = [.. TrayRows.ReadAll(rows).Select(tray => tray.Id)];
        foreach (var tray in trays.TakeWhile(tray => tray.Epoch < recovered.Identity.Epoch))
            await Task.Run(() => sizes.Of(tray, isClosed: true), cancellation);
    }

    /// <returns>The trays that may get slices, and the result of <see cref="TrayAdoption.Count"/>.</returns>
    public (List<Tray> Open, List<Tray> Adopted, bool IsBlocked) Run(VolumeLayout layout, TrayCensus census, Predicate<TrayId> isBusy)
    {
        var (now, space) = (time.GetUtcNow().ToUnixTimeSeconds(), recovered.Slices.Space);
        var coldAfterMax = space.AvailableBytes < space.TotalBytes / 5 ? HurriedSeconds : long.MaxValue;
        Trays.Seal(tray => now - tray.Tray.OpenedSecond > Math.Min(layout.ClassOf(tray.Tray.Class).ColdAfterSeconds, HurriedSeconds));
        sizes.Refresh();

        // Before the rows are read, so that no tray in them seems closed and is not.
        var (open, next) = Trays.List();
        using var rows = recovered.Store.OpenSnapshot();
        foreach (var tray in TrayRows.ReadAll(rows))
        {
            var isClosed = tray.Id < next && !open.Exists(other => other.Id == tray.Id);
            var isCold = now - tray.OpenedSecond >= Math.Min(layout.ClassOf(tray.Class).ColdAfterSeconds, coldAfterMax);
            var (bytes, isSmall) = sizes.Of(tray.Id, isClosed);
            var reason = census.Add(tray with { IsSmall = isSmall }, bytes, isCold, isClosed && !isBusy(tray.Id));
            if (!isClosed && reason is MoveReason.Rebuild) Trays.Seal(other => other.Tray.Id == tray.Id);
        }

        var (adopted, isBlocked) = adoption.Count(rows, census);
        return (open, adopted, isBlocked);
    }
}
