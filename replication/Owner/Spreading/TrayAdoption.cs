using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Spreading;

/// <summary>
/// Gives rows to the trays that began on the data members, so that they can move. A tray with a slice of a checkpoint gets none: a
/// checkpoint is read before there are rows (layout.md §8).
/// </summary>
/// <remarks>One loop.</remarks>
internal sealed class TrayAdoption(RecoveredVolume recovered, VolumePeers peers, TraySite site, TraySizes sizes)
{
    private const int TraysAtOnceMax = 1024;

    /// <summary>So many are kept, and all of them must be later than the content.</summary>
    private const int Checkpoints = 2;

    private int _forced;

    /// <summary>Counts the trays without a row, and returns the rows for those that may get one.</summary>
    /// <returns>Also whether content of files has to wait for newer checkpoints.</returns>
    public (List<Tray> Rows, bool IsBlocked) Count(IRowReader rows, TrayCensus census)
    {
        var checkpoints = Checkpoint.ReadAll(rows).SelectMany(manifest => manifest.AllSlices).ToList();

        // Ids only grow, so a checkpoint that is being written is not before this either.
        var first = checkpoints.Count == 0 ? default : checkpoints.Min(slice => TrayId.Of(slice.Id));
        var (adopted, isBlocked) = (new List<Tray>(), false);
        HashSet<SliceId>? ofStore = null;
        foreach (var id in LiveTrays.ReadIds(rows).Where(id => peers.Record.BeganOnMembers(id) && TrayRows.Find(rows, id) is null))
        {
            // Its age is unknown. It is older than the request to code it.
            var tray = new Tray(id, 0, [.. peers.Layout.DataNodes.Select(peer => Shard.FirstCopy(peer.Node))]);
            if (id < first && (id.Epoch != recovered.Identity.Epoch || !recovered.Slices.Written.AreWriting(id.Last)))
            {
                census.Add(tray, sizes.Of(id, isClosed: true).Bytes, isCold: true, mayMove: false);
                if (adopted.Count < TraysAtOnceMax && !peers.Record.IsJoint) adopted.Add(tray);
                continue;
            }

            ofStore ??=
                [.. checkpoints.Concat(SlicedRun.ReadAll(rows, 0, uint.MaxValue).SelectMany(run => run.Slices)).Select(slice => slice.Id)];
            var slices = LiveTrays.ReadSlices(rows, id).ToLookup(slice => ofStore.Contains(slice.Id), slice => (long)slice.Length);
            census.AddFixed(tray, slices[true].Sum());
            if (slices[false].Any()) census.Add(tray, slices[false].Sum(), isCold: true, mayMove: false);
            isBlocked |= slices[false].Any();
        }

        return (adopted, isBlocked);
    }

    public async Task AdoptAsync(List<Tray> rows, bool isBlocked, CancellationToken cancellation)
    {
        if (rows.Count != 0) await site.CommitAsync(rows, cancellation);

        // One more than are kept, because one may have been under way. Slices that were being written get theirs in due time.
        if (!isBlocked || _forced > Checkpoints) return;

        if (_forced == 0) recovered.Slices.SkipToNextTray();
        if (await recovered.Store.WriteCheckpointAsync(isBase: true).WaitAsync(cancellation) is not null) _forced++;
    }
}
