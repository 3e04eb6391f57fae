namespace Gateway.Cluster.Domain;

/// <summary>Answers of the domain. Null means that there is no such account. The oldest answer makes room. Any thread.</summary>
internal sealed class AnswerCache<TKey, TValue>(TimeProvider time, int entriesMax)
    where TKey : notnull
    where TValue : class
{
    private static readonly TimeSpan FreshFor = TimeSpan.FromHours(1);
    private static readonly TimeSpan UsableFor = TimeSpan.FromDays(7);

    /// <summary>Short, because the administrator may be creating the account right now.</summary>
    private static readonly TimeSpan AbsentFor = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Dictionary<TKey, LinkedListNode<(TKey Key, TValue? Value, long At)>> _entries = [];

    // Any client can ask for accounts that do not exist. Those answers must not displace the others.
    private readonly LinkedList<(TKey Key, TValue? Value, long At)> _present = [];
    private readonly LinkedList<(TKey Key, TValue? Value, long At)> _absent = [];

    /// <summary>A value that is not fresh may be used while no controller answers.</summary>
    public (TValue? Value, bool IsFresh) Find(TKey key)
    {
        lock (_gate)
        {
            if (!_entries.TryGetValue(key, out var node)) return default;

            var (value, age) = (node.Value.Value, time.GetElapsedTime(node.Value.At));
            return age < UsableFor ? (value, age < (value is null ? AbsentFor : FreshFor)) : default;
        }
    }

    public void Set(TKey key, TValue? value)
    {
        lock (_gate)
        {
            Remove(key);
            if (_entries.Count == entriesMax) Remove((_absent.First ?? _present.First)!.Value.Key);
            _entries[key] = (value is null ? _absent : _present).AddLast((key, value, time.GetTimestamp()));
        }
    }

    private void Remove(TKey key)
    {
        if (_entries.Remove(key, out var node)) node.List!.Remove(node);
    }
}
