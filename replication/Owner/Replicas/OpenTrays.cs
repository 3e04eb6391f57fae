using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>The trays to which new slices are written (layout.md §3). A tray's row is committed before its first number is used.</summary>
/// <remarks>Any thread. One caller at a time opens trays.</remarks>
internal sealed class OpenTrays(VolumeEpoch volume, VolumePeers peers, TrayOpening opening)
{
    private readonly Lock _gate = new();
    private readonly List<OpenTray> _trays = [];
    private Task<StoreOutcome>? _opening;
    private TrayUse _openingUse;
    private VolumeLayout? _layout;
    private uint _nextNumber = TrayId.FirstOpened;

    /// <summary>The store that commits the rows. Must be set before the first slice is written.</summary>
    public IVolumeStore? Store { get; set; }

    /// <summary>Takes a number in the least busy tray; null if no tray is open. <see cref="End"/> must follow.</summary>
    public (OpenTray Tray, SliceId Slice)? TryTake(int bytes, TrayUse use)
    {
        lock (_gate)
        {
            SealOutdated();
            OpenTray? best = null;
            foreach (var tray in _trays)
            {
                if (tray.Takes(use) && (best is null || tray.IsLessBusyThan(best))) best = tray;
            }

            if (best is null) return null;

            (best.Writing, best.Bytes) = (best.Writing + 1, best.Bytes + bytes);
            var slice = best.Tray.Id[best.Given++];
            best.IsSealed = best.IsFull;
            return (best, slice);
        }
    }

    /// <summary>Called when the slice is durable or given up.</summary>
    public void End(OpenTray tray, bool seals)
    {
        lock (_gate) (tray.Writing, tray.IsSealed) = (tray.Writing - 1, tray.IsSealed || seals);
    }

    /// <summary>Opens trays, or waits for the caller that does. Unavailable if too few nodes answer at the moment.</summary>
    public Task<StoreOutcome> OpenAsync(TrayUse use)
    {
        lock (_gate)
        {
            if (_opening is { IsCompleted: false })
                return _openingUse == use ? _opening : OpenAfterAsync(_opening, use);
            if (_trays.Exists(tray => tray.Takes(use))) return Task.FromResult(StoreOutcome.Ok);

            _openingUse = use;
            return _opening = Task.Run(() => OpenNowAsync(use));
        }
    }

    /// <summary>Gives out no more numbers of the trays that match.</summary>
    public void Seal(Func<OpenTray, bool> matches)
    {
        lock (_gate)
        {
            foreach (var tray in _trays.Where(tray => tray.IsReady && matches(tray))) tray.IsSealed = true;
        }
    }

    /// <summary>Every tray of this epoch whose row is committed already, and that is not among these, is closed permanently.</summary>
    /// <returns>The trays that may get slices, and the first number that no tray has yet.</returns>
    public (List<Tray> Open, TrayId Next) List()
    {
        lock (_gate)
        {
            SealOutdated();
            return ([.. _trays.Select(tray => tray.Tray)], new TrayId(volume.Epoch, _nextNumber));
        }
    }

    private static bool Answers(NodePeer peer) => peer.IsUp && !peer.IsOverdue;

    private void SealOutdated()
    {
        var layout = peers.Record.Layout;
        foreach (var tray in _trays)
        {
            if (!ReferenceEquals(layout, _layout) || !tray.IsDegraded && !tray.Nodes.Peers.All(Answers)) tray.IsSealed = true;

            // New trays are opened only when none is left, and the last few would send all writes to their few disks.
            if (tray.Batch.Count(static other => other.IsSealed) * 4 >= tray.Batch.Count) tray.IsSealed = true;
        }

        _layout = layout;
        _trays.RemoveAll(tray => tray is { IsReady: true, IsSealed: true, Writing: 0 });
    }

    private async Task<StoreOutcome> OpenAfterAsync(Task other, TrayUse use)
    {
        await other;
        return await OpenAsync(use);
    }

    private async Task<StoreOutcome> OpenNowAsync(TrayUse use)
    {
        var layout = peers.Record.Layout!;
        var (outcome, opened) = opening.Plan(layout, use, new TrayId(volume.Epoch, _nextNumber));
        if (outcome != StoreOutcome.Ok) return outcome;

        // Before their rows exist, or these would be deleted like those of empty trays.
        lock (_gate)
        {
            SealOutdated();
            foreach (var tray in opened) (tray.IsSealed, tray.Batch) = (!ReferenceEquals(layout, _layout), opened);
            _trays.AddRange(opened);
            _nextNumber += (uint)opened.Count;
        }

        var rows = new SystemRowChange();
        foreach (var tray in opened) rows.Put(TrayRows.KeyOf(tray.Tray.Id), TrayRows.ToValue(tray.Tray));
        outcome = await Store!.ExecuteAsync(rows);
        foreach (var tray in opened) peers.Layout.Forget(tray.Tray.Id);
        lock (_gate)
        {
            // If the outcome is unknown, the rows may appear later. They are then deleted like those of any empty tray.
            foreach (var tray in opened) (tray.IsReady, tray.IsSealed) = (true, tray.IsSealed || outcome != StoreOutcome.Ok);
        }

        return outcome;
    }
}
