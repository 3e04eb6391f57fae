using Gateway.Replication.Rows;

namespace Gateway.Replication.Store.Layers;

/// <summary>A <see cref="RowBatchReader"/> for code that awaits between two changes.</summary>
internal class RowBatchCursor
{
    /// <summary>The changes behind the current one.</summary>
    public ReadOnlyMemory<byte> Rest { get; set; }

    public RowChange Change { get; private set; }

    public ReadOnlyMemory<byte> Key { get; private set; }

    public ReadOnlyMemory<byte> Value { get; private set; }

    public bool MoveNext()
    {
        var reader = new RowBatchReader(Rest.Span);
        if (!reader.MoveNext()) return false;
        Rest.Span.Overlaps(reader.Key, out var keyAt);
        var valueAt = keyAt + reader.Key.Length;
        (Change, Key, Value) = (reader.Change, Rest[keyAt..valueAt], Rest.Slice(valueAt, reader.Value.Length));
        Rest = Rest[(valueAt + Value.Length)..];
        return true;
    }
}
