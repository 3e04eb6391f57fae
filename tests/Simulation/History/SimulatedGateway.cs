using Gateway.Replication.Rows.History;
using Gateway.Replication.Standby;
using Gateway.Replication.Store;

namespace Gateway.Simulation.History;

/// <summary>A gateway with a copy of the rows. It follows the journal unless it is the owner.</summary>
internal sealed class SimulatedGateway(int number, GatewayRows rows, int stateHashEvery, WrongRule rule)
{
    private readonly StandbyRows _standby = new(rows, stateHashEvery);

    public int Number => number;

    public GatewayRows Rows => rows;

    /// <summary>Earlier runs may be missing, because the rows were built from a checkpoint.</summary>
    public uint WholeSince { get; private set; }

    /// <summary>
    /// The entry from which on the history may be asked for. A rebuild takes the rows back to a checkpoint, while full runs stay. They have
    /// later old values, which are wrong until the rows have reached this entry again.
    /// </summary>
    public ulong AskedSince { get; private set; }

    /// <summary>The rows are being built from a checkpoint, and nobody else may use them.</summary>
    public bool IsBuilding { get; private set; }

    public void Follow(SimulatedJournal journal, int countMax) => _standby.Apply(journal.Read(rows.Applied.Index, countMax).ToArray());

    /// <summary>The process was killed and begins again.</summary>
    public void Restart()
    {
        rows.Reopen();
        _standby.Replaced();
    }

    /// <summary>The disk is lost.</summary>
    public void Lose()
    {
        (AskedSince, WholeSince) = (0, 0);
        rows.Lose();
        _standby.Replaced();
    }

    /// <summary>All runs that are in slices have been loaded.</summary>
    public void Loaded() => WholeSince = 0;

    /// <summary>Builds the rows from a checkpoint. False if it is gone meanwhile.</summary>
    public bool Rebuild(Checkpoint manifest, SimulatedSlices slices)
    {
        _standby.Replaced();
        AskedSince = Math.Max(AskedSince, rows.Applied.Index);
        IsBuilding = true;
        try
        {
            return Restore(manifest, slices);
        }
        finally
        {
            IsBuilding = false;
        }
    }

    private bool Restore(Checkpoint manifest, SimulatedSlices slices)
    {
        var restored = (rule == WrongRule.OpenRunLeftOut ? manifest.WithoutOldValues() : manifest).RestoreAsync(slices, rows, default);
        if (Completed.Result(restored) != StoreOutcome.Ok) return false;

        // While there is no history, a checkpoint has no run. A new history begins with a new one.
        using var present = rows.OpenSnapshot();
        // Full runs from before may stay the only ones, if they are later.
        WholeSince = Math.Max(WholeSince, manifest.OpenRunNumber ?? Moment.FindPresent(present).Run + 1);
        return true;
    }
}
