namespace Gateway.Administration.Api.Access;

/// <summary>A pool of slots with a limit per holder. Any thread.</summary>
internal sealed class FairSlots(int total, int each)
{
    private readonly List<string> _holders = [];

    /// <summary>Null if there is no slot for this holder. To be disposed once.</summary>
    public IDisposable? TryTake(string holder)
    {
        lock (_holders)
        {
            if (_holders.Count >= total || _holders.Count(other => other == holder) >= each) return null;
            _holders.Add(holder);
            return new Slot(_holders, holder);
        }
    }

    private sealed class Slot(List<string> holders, string holder) : IDisposable
    {
        public void Dispose()
        {
            lock (holders) holders.Remove(holder);
        }
    }
}
