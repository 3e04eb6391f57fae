using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;
using Gateway.Replication.Store.Layers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Simulation.History;

/// <summary>What an owner does beside changes of files. Each kind of work runs once at a time; the kinds may overlap.</summary>
internal sealed class OwnerWork(
    VolumeOwner owner, SimulatedGateway gateway, SimulatedJournal journal, SimulatedSlices slices, SimulatedNodes nodes, Reach reach,
    WrongRule rule, HistoryKnobs knobs)
{
    private readonly MemberChange _members = new(owner, slices, nodes, rule);
    private bool _isMoving;
    private bool _isWriting;
    private bool _isThinning;

    /// <summary>The gateway has all runs.</summary>
    public bool IsLoaded { get; private set; }

    public void Load()
    {
        if (IsLoaded) return;
        Completed.Check(owner.Upkeep.LoadAsync(default));
        gateway.Loaded();
        IsLoaded = true;
    }

    /// <summary>Loads the runs that another copy lacks, as if it was that of the owner.</summary>
    public void Load(SimulatedGateway copy)
    {
        Completed.Check(new MissingRuns(copy.Rows, slices, NullLogger.Instance).LoadAsync(default));
        copy.Loaded();
    }

    /// <summary>Takes what nobody needs any more out of the runs on the nodes.</summary>
    public void Thin()
    {
        if (_isThinning || !IsLoaded) return;
        _isThinning = true;
        Completed.Check(owner.Upkeep.ThinAsync(default));
        _isThinning = false;
    }

    public void WriteCheckpoint()
    {
        if (_isWriting) return;
        _isWriting = true;
        var options = new VolumeStoreOptions { LayeredBytesMin = 0, DeltaSortBytes = knobs.RunBytes };
        var deltas = new DeltaSource((after, end, _) => journal.Read(after, (int)(end - after)).ToAsyncEnumerable(), _ => Task.FromResult(true));
        Completed.Check(new CheckpointWriter(owner, owner.Rows, slices, journal, options, deltas).WriteAsync(doubtedThrough: 0, default));
        _isWriting = false;
    }

    /// <summary>Goes a step on with a change of the members, and with what the nodes lack.</summary>
    public void ServeNodes()
    {
        _members.Step();
        _members.Drain();
    }

    /// <summary>All nodes answer: ends the change of the members, and copies what the nodes lack.</summary>
    public void SettleNodes()
    {
        _members.Finish();
        _members.Drain();
        _members.Drain();
    }

    /// <summary>Moves the floor, and frees what is older.</summary>
    public void MoveFloor(uint keptSeconds)
    {
        if (_isMoving) return;
        _isMoving = true;
        reach.Shorten(keptSeconds);
        try
        {
            Free(keptSeconds);
        }
        finally
        {
            reach.Hold();
        }

        _isMoving = false;
    }

    /// <summary>Switches the history on, or changes its window; null: off.</summary>
    public void Switch(uint? windowSeconds)
    {
        var switching = new SetHistory(windowSeconds, new RowKinds(FileChange.Kept));
        owner.Execute(switching);
        if (!switching.IsRefused) journal.History = journal.History.Switch(windowSeconds is not null);
        if (rule == WrongRule.FloorMovedBack) MoveFloorBack();
    }

    /// <summary>Gives a name to the present, or takes it away.</summary>
    public void Name(string name)
    {
        if (journal.History.Named.ContainsKey(name))
        {
            owner.Execute(new DeleteSnapshot(name));
            journal.History = journal.History with { Named = journal.History.Named.Remove(name) };
            return;
        }

        var naming = new CreateSnapshot(name, 0);
        owner.Execute(naming);
        if (naming.Outcome == NamingOutcome.Ok)
            journal.History = journal.History with { Named = journal.History.Named.Add(name, journal.History.Rows) };
    }

    private void Free(uint keptSeconds)
    {
        if (rule == WrongRule.NeverFreed)
        {
            Completed.Result(owner.ExecuteAsync(new MoveFloor(keptSeconds)));
            return;
        }

        if (rule == WrongRule.FreedBeforeFloor)
        {
            using var present = owner.OpenSnapshot();
            EarlyFree.Run(present, keptSeconds, slices);
        }

        Completed.Check(owner.Upkeep.MoveAsync(keptSeconds));
        if (rule != WrongRule.NamesIgnored) return;
        using var rows = owner.OpenSnapshot();
        if (HistoryRow.Find(rows) is { } moved) EarlyFree.FreeDead(rows, moved.Floor, slices);
    }

    private void MoveFloorBack()
    {
        using var present = owner.OpenSnapshot();
        if (HistoryRow.Find(present) is { Floor: > 1 } history)
            owner.Execute(new SystemRowChange().Put(HistoryRow.Key.ToArray(), (history with { Floor = history.Floor - 1 }).ToValue()));
    }
}
