using Gateway.Replication.Owner.Epochs;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>
/// Checks that a rebuild from the nodes would give the rows of the owner: adds up those, both checkpoints, and the journal behind them.
/// Damaged rows are then rebuilt, and faulty checkpoints are replaced.
/// </summary>
internal sealed class RebuildVerify(ControlRecord record, VolumePeers peers, VolumeStore store, TimeProvider time)
{
    private const string Place = "rows";

    /// <summary>A busy volume may let go of a checkpoint while it is being read.</summary>
    private const int AttemptsMax = 3;

    private static readonly VerifyDifference OwnRowsDamaged = new(Place, "the gateway's copy", "is damaged, and is rebuilt from the nodes");

    private readonly List<VerifyDifference> _found = [];
    private ulong _doubted;

    /// <summary>Adds what it finds to the result of the comparison of all copies.</summary>
    public async Task<VerifyResult> RunAfterAsync(Task<VerifyResult> copies, CancellationToken cancellation)
    {
        var result = new VerifyResult { SlicesChecked = 0, EntriesChecked = 0, BytesRead = 0, Differences = [] };
        try
        {
            result = await copies;
            await RunAsync(cancellation);
        }
        catch (LmdbException failure) when (failure.IsDamage)
        {
            _found.Add(OwnRowsDamaged);
        }

        return result with
        {
            Differences = [.. _found.Concat(result.Differences).Take(VerifyDifference.CountMax)],
            HasDamagedRows = _found.Contains(OwnRowsDamaged),
        };
    }

    private async Task RunAsync(CancellationToken cancellation)
    {
        for (var attempt = 1; ; attempt++)
        {
            if (await Task.Run(() => ReadOwnRows(cancellation), cancellation) is not var (position, sum, checkpoints))
            {
                _found.Add(OwnRowsDamaged);
                return;
            }

            var source = new NodeRebuildSource(peers, store, position.Index, time);
            var intact = await FindIntactAsync(new RebuildCheck(source), checkpoints, cancellation);
            await ReplayAsync(source, intact, sum, cancellation);
            if (_found.Count == 0 || attempt == AttemptsMax || !HasLaterCheckpoint(checkpoints)) break;
            _found.Clear();
            _doubted = 0;
        }

        store.DoubtCheckpoints(_doubted);
    }

    // Null if they do not add up.
    private (AppliedPosition Position, RowSum Sum, List<Checkpoint> Checkpoints)? ReadOwnRows(CancellationToken cancellation)
    {
        using var rows = store.OpenSnapshot();
        var sum = RowSum.Read(rows, cancellation);
        return rows.Confirms(sum) ? (rows.Position, sum, Checkpoint.ReadAll(rows)) : null;
    }

    private bool HasLaterCheckpoint(List<Checkpoint> known)
    {
        using var rows = store.OpenSnapshot();
        return !Checkpoint.ReadAll(rows).Select(kept => kept.Position).SequenceEqual(known.Select(kept => kept.Position));
    }

    // Returns the newest one that a rebuild accepts.
    private async Task<Checkpoint?> FindIntactAsync(
        RebuildCheck check, List<Checkpoint> checkpoints, CancellationToken cancellation)
    {
        Checkpoint? intact = null;
        foreach (var checkpoint in checkpoints)
        {
            var sum = await check.AddUpAsync(checkpoint, cancellation);
            if (sum == checkpoint.Sum)
            {
                intact = checkpoint;
                continue;
            }

            var problem = sum is null ? "cannot be read" : $"has {sum} instead of {checkpoint.Sum}";
            _found.Add(new VerifyDifference(Place, $"checkpoint {checkpoint.Position.Index}", $"{problem}; a new one is written"));
            _doubted = checkpoint.Position.Index;
        }

        return intact;
    }

    private async Task ReplayAsync(NodeRebuildSource source, Checkpoint? intact, RowSum own, CancellationToken cancellation)
    {
        var start = await source.HasFirstEntryAsync(cancellation) ? null : intact;
        var check = new RebuildCheck(source);
        var replayed = await check.ReplayAsync(start, cancellation);

        // The node with the first entry may lack later ones, or have trimmed it by now.
        if (replayed is null && start != intact) replayed = await check.ReplayAsync(intact, cancellation);
        if (replayed is not var (end, wrongHashAt))
        {
            _found.Add(new VerifyDifference(Place, "a rebuild", "finds no intact checkpoint with all later entries of the journal"));
        }
        else if (end != own)
        {
            _found.Add(new VerifyDifference(Place, "a rebuild", $"gives {end}, and the gateway has {own}"));
            _found.Add(OwnRowsDamaged);
            using var rows = store.OpenSnapshot();
            rows.NoteDamage($"the journal gives {end} instead of {own}");
        }
        else if (wrongHashAt > record.Record.HashesAcceptedThrough)
        {
            // The journal gives the very rows that are served, so it is the recorded hash that is wrong.
            _found.Add(new VerifyDifference(Place, $"entry {wrongHashAt}", "has a wrong hash of the rows, which is ignored from now on"));
            await record.AcceptHashesAsync(wrongHashAt, cancellation);
        }
    }
}
