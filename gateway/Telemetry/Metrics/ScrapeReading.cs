namespace Gateway.Telemetry.Metrics;

/// <summary>
/// Reads a value once for many instruments that each report a part of it. A scrape asks one instrument after another. So the whole
/// scrape costs one reading, and all its numbers are from the same moment.
/// </summary>
/// <remarks>Any thread. Two concurrent callers may both read.</remarks>
/// <param name="read">Reads the value. Called on demand, and not again within <see cref="Life"/>.</param>
internal sealed class ScrapeReading<T>(Func<IEnumerable<T>> read, TimeProvider time)
{
    /// <summary>
    /// Longer than a scrape needs for all instruments. Shorter than the third of a second in which the exporter repeats its last
    /// answer, so that no scrape gets the reading of an earlier one.
    /// </summary>
    public static readonly TimeSpan Life = TimeSpan.FromMilliseconds(200);

    private volatile Taken? _last;

    public IReadOnlyList<T> Read()
    {
        if (_last is { } last && time.GetElapsedTime(last.At) < Life) return last.Items;

        T[] items = [.. read()];
        _last = new Taken(items, time.GetTimestamp());
        return items;
    }

    private sealed record Taken(IReadOnlyList<T> Items, long At);
}
