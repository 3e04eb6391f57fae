using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Simulation.History;

/// <summary>
/// Changes the members of the volume as an owner does, and continues a change that an earlier one began (quorum-protocol.md §8). Also takes
/// slices out of the journal that were put there because too few nodes had them (ADR 18).
/// </summary>
internal sealed class MemberChange(VolumeOwner owner, SimulatedSlices slices, SimulatedNodes nodes, WrongRule rule)
{
    private const int CopiedMax = 50;
    private const int SlicesMax = 10_000;

    private Queue<(string Node, SliceRef Slice)>? _owed;
    private SliceId _last;

    /// <summary>Goes a step on with the change, or begins one.</summary>
    public void Step()
    {
        if (!nodes.Record.IsJoint) Begin();
        else if (_owed is null) Owe();
        else if (_owed.Count > 0) Copy();
        else End();
    }

    /// <summary>Ends a change that has begun.</summary>
    public void Finish()
    {
        while (nodes.Record.IsJoint) Step();
    }

    /// <summary>Deletes the rows of spilled slices that enough nodes have by now, or that nothing needs.</summary>
    public void Drain()
    {
        var spilled = new SliceRef[SlicesMax];
        List<SliceRef> done;
        using (var present = owner.OpenSnapshot())
        {
            spilled = spilled[..SpilledRows.ReadSlices(present, null, spilled)];
            done = [.. spilled.Where(slice => nodes.IsDurable(slice.Id) || !IsNeeded(present, slice.Id))];
        }

        Completed.Result(new SpilledSlices(owner.Rows) { Store = owner }.DeleteAsync(done, default));

        // Heal copies the others to the nodes that lack them.
        foreach (var slice in spilled.Except(done).Where(slices.IsStored)) nodes.CopyToAll(slice.Id);
    }

    // Slices that are written from now on are on enough of the new members too.
    private void Begin()
    {
        (_owed, _last) = (null, slices.LastId);
        nodes.BeginChange();
    }

    // Entries may still refer to slices of this epoch. Earlier ones are live, or nothing will ever need them.
    private void Owe()
    {
        using var present = owner.OpenSnapshot();
        var live = new SliceRef[SlicesMax];
        live = live[..SystemRows.ReadLiveSlices(present, null, live)];
        var written = slices.Written.ListDurable(default, int.MaxValue).Where(slice => slice.Id <= _last);
        var copied = written.Union(live).Where(slice => IsCopied(present, slice.Id)).ToArray();
        _owed = new(nodes.Record.NewMembers!.Where(member => !member.Witness)
            .SelectMany(member => copied.Where(slice => !nodes.Has(slice.Id, member.NodeId)).Select(slice => (member.NodeId, slice))));
    }

    private void Copy()
    {
        for (var count = 0; count < CopiedMax && _owed!.TryDequeue(out var owed); count++)
        {
            if (slices.IsStored(owed.Slice)) nodes.Copy(owed.Slice.Id, owed.Node);
        }
    }

    private void End()
    {
        nodes.EndChange();
        _owed = null;
    }

    private bool IsCopied(IRowReader present, SliceId slice) =>
        rule != WrongRule.HistoryNotCopied || SystemRows.IsReferenced(present, slice) || !SystemRows.TryFindLiveSlice(present, slice, out _);

    private bool IsNeeded(IRowReader present, SliceId slice) => rule == WrongRule.HistoryNotSpilled
        ? SystemRows.IsReferenced(present, slice)
        : SystemRows.TryFindLiveSlice(present, slice, out _);
}
