using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store.History;

namespace Gateway.Replication.Store;

/// <summary>Passes everything on to another context. A subclass watches the changes that it is interested in.</summary>
public abstract class ForwardingContext(MutationContext inner) : MutationContext
{
    public sealed override ulong Epoch => inner.Epoch;

    public sealed override long ClockNanoseconds => inner.ClockNanoseconds;

    public sealed override bool IsFull => inner.IsFull;

    public sealed override bool TryGet(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value) => inner.TryGet(key, out value);

    public sealed override IRowCursor OpenCursor() => inner.OpenCursor();

    public override void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => inner.Put(key, value);

    public override void Delete(ReadOnlySpan<byte> key) => inner.Delete(key);

    public sealed override void KeepOldValue(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, long since) =>
        inner.KeepOldValue(key, value, since);

    public override void Reference(SliceRef slice) => inner.Reference(slice);

    public override void Discard(SliceRef slice, RetentionClass retention = default) => inner.Discard(slice, retention);
}
