using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Store;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Tells the work of clients from the commits of heal, scrub and moves, which must not slow themselves down.</summary>
/// <remarks>Any thread.</remarks>
internal sealed class ClientTraffic(RecoveredVolume volume)
{
    private readonly Lock _gate = new();
    private ulong _index;
    private int _running;

    /// <summary>Own commits that are running, and have not been seen in the index.</summary>
    private long _expected;

    private long _commits;

    /// <summary>A number that grows when clients change or read something.</summary>
    public long Read()
    {
        lock (_gate)
        {
            (var before, _index) = (_index, Math.Max(_index, volume.Owner.CommitIndex));
            var own = Math.Min((long)(_index - before), _expected);
            (_commits, _expected) = (_commits + (long)(_index - before) - own, _expected - own);
            return _commits + volume.Slices.WrittenBytes + volume.Slices.ReadBytes;
        }
    }

    /// <summary>Without a majority this may take long, so it ends when it is cancelled.</summary>
    public async Task<StoreOutcome> CommitOwnAsync(SystemRowChange change, CancellationToken cancellation)
    {
        lock (_gate) (_running, _expected) = (_running + 1, _expected + 1);
        try
        {
            return await volume.Store.ExecuteAsync(change, cancellation).AsTask().WaitAsync(cancellation);
        }
        finally
        {
            // Several may have shared an entry. The rest must not hide later commits of clients.
            Read();
            lock (_gate) _expected = Math.Min(_expected, --_running);
        }
    }
}
