using System.Runtime.CompilerServices;
using Gateway.Replication.Journal;
using Gateway.Replication.Owner.Peers;

namespace Gateway.Replication.Owner.Recovery;

/// <summary>Reads the journal of a served volume, from whichever node has it.</summary>
internal sealed class CommittedEntries(VolumePeers peers, TimeProvider time)
{
    /// <summary>The nodes return only what they know to be committed, and learn of the last commit a moment later.</summary>
    private static readonly TimeSpan CatchUpMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CatchUpPause = TimeSpan.FromMilliseconds(20);

    /// <summary>The entries behind one, in order. They end early where one cannot be read.</summary>
    /// <param name="end">The last entry to read, which is committed.</param>
    public async IAsyncEnumerable<JournalEntry> ReadAsync(ulong after, ulong end, [EnumeratorCancellation] CancellationToken cancellation)
    {
        for (var readAt = time.GetTimestamp(); after < end;)
        {
            var (before, mayCome) = (after, false);
            foreach (var peer in peers.Voters.Where(peer => peer.JournalUp))
            {
                JournalRun? run = null;
                while (after < end && (run = await ReadRunAsync(peer, after + 1, cancellation)) is { Entries: { IsEmpty: false } entries })
                {
                    for (var at = 0; at < entries.Length && after < end; at++, after++) yield return entries.Span[at];
                }

                mayCome |= run?.Next is not (EntryPresence.Trimmed or EntryPresence.Damaged);
            }

            if (after != before) readAt = time.GetTimestamp();
            else if (!mayCome || time.GetElapsedTime(readAt) > CatchUpMax) yield break;
            else await Task.Delay(CatchUpPause, time, cancellation);
        }
    }

    /// <summary>Asks with the present members, which may change during a long reading. Null if the node does not answer.</summary>
    public Task<JournalRun?> ReadRunAsync(NodePeer peer, ulong from, CancellationToken cancellation) =>
        new TailReading(peers.Record, time).ReadAsync(peer, from, cancellation);
}
