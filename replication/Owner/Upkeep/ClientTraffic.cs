using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Store;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Tells the work of clients from the commits of heal and scrub, which must not slow themselves down. Any thread.</summary>
internal sealed class ClientTraffic(RecoveredVolume volume)
{
    private readonly Lock _gate = new();
    private long _ownCommits;
    private long _commits;

    /// <summary>A number that grows when clients change or read something.</summary>
    public long Read()
    {
        lock (_gate)
        {
            // An own commit is subtracted before it is counted.
            _commits = Math.Max(_commits, (long)volume.Owner.CommitIndex - _ownCommits);
            return _commits + volume.Slices.WrittenBytes + volume.Slices.ReadBytes;
        }
    }

    /// <summary>For rows that may be lost. Without a majority this may take long, so it ends when it is cancelled.</summary>
    public Task CommitOwnAsync(SystemRowChange change, CancellationToken cancellation)
    {
        lock (_gate) _ownCommits++;
        return volume.Store.ExecuteAsync(change, cancellation).AsTask().WaitAsync(cancellation);
    }
}
