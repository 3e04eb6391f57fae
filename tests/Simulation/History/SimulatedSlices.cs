using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Wire;

namespace Gateway.Simulation.History;

/// <summary>
/// Slices that are deleted as soon as they may be. Writing and reading of a checkpoint take time, in which other things happen, and fail
/// now and then.
/// </summary>
/// <param name="floor">Hears what is freed.</param>
/// <param name="faults">Slices of checkpoints may not be confirmed.</param>
/// <param name="nodes">Have the slices.</param>
/// <param name="meanwhile">Lets other things happen.</param>
internal sealed class SimulatedSlices(FloorWatch floor, Faults faults, SimulatedNodes nodes, Action meanwhile) : ISliceStorage
{
    private readonly MemorySlices _slices = new();
    private readonly Dictionary<SliceId, byte[]> _written = [];
    private readonly List<(SliceRef Slice, byte[] Content)> _spilled = [];

    public StoreSpace Space => _slices.Space;

    public bool HasEnoughNodes => true;

    /// <summary>Slices of this epoch that were not discarded.</summary>
    public WrittenSlices Written { get; private set; } = new();

    public SliceId LastId { get; private set; }

    public void BeginEpoch(ulong epoch)
    {
        (_slices.Epoch, Written, LastId) = (epoch, new WrittenSlices(), new SliceId(epoch, 0));
        _spilled.Clear();
    }

    /// <summary>What a slice had when it was written, whether it still exists or not.</summary>
    public ReadOnlySpan<byte> ContentOf(SliceRef slice) => _written[slice.Id];

    /// <summary>Nobody has discarded the slice.</summary>
    public bool IsStored(SliceRef slice) => Completed.Result(_slices.VerifySliceAsync(slice, default)) == StoreOutcome.Ok;

    /// <summary>True if enough nodes have the slice, or if the journal has it.</summary>
    public bool IsSafe(SliceRef slice, IRowReader rows) =>
        IsStored(slice) && (nodes.IsOnMembers(slice.Id) || SpilledRows.AreIntact(rows, slice));

    /// <summary>Writes a slice of a file. If too few nodes answer, it has to go into the journal (<see cref="TakeSpilled"/>).</summary>
    public SliceRef Write(byte[] content)
    {
        var slice = Store(content);
        _written[slice.Id] = content;
        if (nodes.TryWrite(slice.Id)) return slice;

        // Without a witness, the writer waits until the nodes are back.
        if (nodes.HaveWitness && nodes.IsAnywhere(slice.Id)) _spilled.Add((slice, content));
        else nodes.CopyToAll(slice.Id);
        return slice;
    }

    /// <summary>Puts slices into the journal, together with what refers to them.</summary>
    public SystemRowChange? TakeSpilled()
    {
        if (_spilled.Count == 0) return null;
        var change = new SystemRowChange();
        foreach (var (slice, content) in _spilled)
        {
            var value = new byte[SpilledRows.ValueBytesMax];
            change.Put(SpilledRows.Key(slice.Id, 0), value[..SpilledRows.WriteValue(slice, content, 0, value)]);
        }

        _spilled.Clear();
        return change;
    }

    public ValueTask<SliceWriteResult> WriteSliceAsync(
        ReadOnlyMemory<byte> data, IPayloadSource? source, byte contentClass, CancellationToken cancellation)
    {
        var slice = Store(data);
        if (nodes.TryWrite(slice.Id)) return ValueTask.FromResult(new SliceWriteResult(StoreOutcome.Ok, slice));
        Discard([slice.Id]);
        return ValueTask.FromResult(new SliceWriteResult(StoreOutcome.Unavailable, default));
    }

    public ValueTask<SliceWriteResult> WriteCheckpointSliceAsync(ReadOnlyMemory<byte> data, CancellationToken cancellation)
    {
        meanwhile();
        return WriteSliceAsync(data, null, 0, cancellation);
    }

    public ValueTask<StoreOutcome> ReadSliceAsync(SliceRef slice, int offset, Memory<byte> destination, CancellationToken cancellation)
    {
        meanwhile();
        return nodes.IsAnywhere(slice.Id)
            ? _slices.ReadSliceAsync(slice, offset, destination, cancellation)
            : ValueTask.FromResult(StoreOutcome.Damaged);
    }

    public ValueTask<StoreOutcome> VerifySliceAsync(SliceRef slice, CancellationToken cancellation) => ValueTask.FromResult(
        faults.IsUnanswered() || !nodes.IsDurable(slice.Id) ? StoreOutcome.Unavailable
            : IsStored(slice) ? StoreOutcome.Ok : StoreOutcome.Damaged);

    public void Discard(ReadOnlySpan<SliceId> slices)
    {
        foreach (var slice in slices)
        {
            floor.Free(slice);
            nodes.Discard(slice);
            Written.Forget(slice);
        }

        _slices.Discard(slices);
    }

    private SliceRef Store(ReadOnlyMemory<byte> data)
    {
        var slice = Completed.Result(_slices.WriteSliceAsync(data, null, 0, default)).Slice;
        LastId = slice.Id;
        Written.Begin(slice);
        Written.Durable(slice);
        return slice;
    }
}
