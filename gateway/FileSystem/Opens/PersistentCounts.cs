namespace Gateway.FileSystem.Opens;

/// <summary>Counts the opens that have rows, in total and for each user. Thread-safe.</summary>
internal sealed class PersistentCounts(int totalMax, int ofUserMax)
{
    private readonly Lock _sync = new();
    private readonly Dictionary<uint, int> _ofUsers = [];
    private int _total;

    public int Total => Volatile.Read(ref _total);

    /// <summary>False when there are too many, in total or of the user.</summary>
    public bool TryAdd(uint uid)
    {
        lock (_sync)
        {
            if (_total >= totalMax || _ofUsers.GetValueOrDefault(uid) >= ofUserMax) return false;

            Add(uid);
            return true;
        }
    }

    /// <summary>Ignores the limits.</summary>
    public void Add(uint uid)
    {
        lock (_sync)
        {
            _ofUsers[uid] = _ofUsers.GetValueOrDefault(uid) + 1;
            _total++;
        }
    }

    public void Remove(uint uid)
    {
        lock (_sync)
        {
            _total--;
            if (--_ofUsers[uid] == 0) _ofUsers.Remove(uid);
        }
    }
}
