using System.Runtime.CompilerServices;

namespace Gateway.Replication.Backups;

internal static class ReadAhead
{
    /// <summary>The results in the order of the items, with several reads at once. No read outlasts the enumeration.</summary>
    /// <param name="budget">No further read begins while those under way weigh this much.</param>
    /// <param name="weigh">Null for a weight of 1.</param>
    public static async IAsyncEnumerable<TResult> RunAsync<TItem, TResult>(
        IEnumerable<TItem> items, Func<TItem, CancellationToken, Task<TResult>> read, long budget,
        [EnumeratorCancellation] CancellationToken cancellation, Func<TItem, long>? weigh = null)
    {
        var running = new Queue<(Task<TResult> Read, long Weight)>();
        using var next = items.GetEnumerator();
        try
        {
            for (var hasMore = true; ;)
            {
                while (budget > 0 && hasMore && (hasMore = next.MoveNext()))
                {
                    var weight = weigh?.Invoke(next.Current) ?? 1;
                    running.Enqueue((read(next.Current, cancellation), weight));
                    budget -= weight;
                }

                if (!running.TryDequeue(out var first)) yield break;
                budget += first.Weight;
                yield return await first.Read;
            }
        }
        finally
        {
            await ((Task)Task.WhenAll(running.Select(one => one.Read))).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
