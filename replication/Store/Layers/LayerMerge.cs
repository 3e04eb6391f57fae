using System.Runtime.CompilerServices;
using Gateway.Replication.Rows;

namespace Gateway.Replication.Store.Layers;

/// <summary>Merges sorted changes. Of those with the same key, that of the last layer counts. It holds one batch of each layer.</summary>
internal static class LayerMerge
{
    private const int BatchBytes = 1 << 20;

    /// <summary>Returns row batches, each valid until the next. Null ends them if a batch of a layer cannot be read.</summary>
    /// <param name="keepsDeletions">False if nothing is below the first layer.</param>
    public static async IAsyncEnumerable<ReadOnlyMemory<byte>?> ReadAsync(
        IReadOnlyList<IEnumerable<Task<ReadOnlyMemory<byte>?>>> layers, bool keepsDeletions,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        var drained = new Stack<Layer>(layers.Select((batches, number) => new Layer(batches.GetEnumerator(), number)));
        var (waiting, merged) = (new PriorityQueue<Layer, Layer>(Comparer<Layer>.Create(Compare)), new RowBatchWriter());
        while (true)
        {
            cancellation.ThrowIfCancellationRequested();
            while (drained.TryPop(out var layer))
            {
                if (!layer.Batches.MoveNext()) continue;
                var batch = await layer.Batches.Current;
                if (batch is null)
                {
                    yield return null;
                    yield break;
                }

                layer.Rest = batch.Value;
                Advance(layer, waiting, drained);
            }

            if (waiting.Count == 0) yield break;
            merged.Clear();
            while (drained.Count == 0 && merged.Bytes < BatchBytes) TakeLowest(waiting, drained, merged, keepsDeletions);
            if (merged.Changes > 0) yield return merged.WrittenMemory;
        }
    }

    private static int Compare(Layer one, Layer other) =>
        one.Key.Span.SequenceCompareTo(other.Key.Span) is not 0 and var order ? order : other.Number - one.Number;

    private static void TakeLowest(PriorityQueue<Layer, Layer> waiting, Stack<Layer> drained, RowBatchWriter merged, bool keepsDeletions)
    {
        var newest = waiting.Dequeue();
        var key = newest.Key.Span;
        if (newest.Change == RowChange.Put) merged.PutRead(key, newest.Value.Span);
        else if (keepsDeletions) merged.Delete(key);

        while (waiting.TryPeek(out var older, out _) && older.Key.Span.SequenceEqual(key)) Advance(waiting.Dequeue(), waiting, drained);
        Advance(newest, waiting, drained);
    }

    private static void Advance(Layer layer, PriorityQueue<Layer, Layer> waiting, Stack<Layer> drained)
    {
        if (layer.MoveNext()) waiting.Enqueue(layer, layer);
        else drained.Push(layer);
    }

    private sealed class Layer(IEnumerator<Task<ReadOnlyMemory<byte>?>> batches, int number) : RowBatchCursor
    {
        public IEnumerator<Task<ReadOnlyMemory<byte>?>> Batches => batches;

        public int Number => number;
    }
}
