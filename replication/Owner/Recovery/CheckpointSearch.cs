using Gateway.Replication.Journal;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Store;

namespace Gateway.Replication.Owner.Recovery;

/// <summary>
/// Finds the checkpoints that are named in the journals of the nodes. It is enough to read the journals of a majority: one of
/// them has the newest committed checkpoint. So the control record does not need to name a checkpoint, and could only name an
/// older one.
/// </summary>
internal sealed class CheckpointSearch(VolumePeers peers, IJournalReading journal)
{
    /// <summary>
    /// Finds the newest checkpoint first, whichever node names it. The rows of a checkpoint were committed before its entry
    /// was written. So a checkpoint is usable even if its entry was not committed.
    /// </summary>
    /// <param name="oldest">The oldest base of the nodes' journals. Replay cannot start before it.</param>
    /// <returns>The checkpoints, and whether the journals of a majority were read to the end.</returns>
    public async Task<(List<Checkpoint> Found, bool IsComplete)> FindAsync(LogBase oldest, CancellationToken cancellation)
    {
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var reading = peers.Voters.Where(peer => peer.JournalUp)
            .ToDictionary(peer => ReadAsync(peer, oldest, enough.Token), peer => peer.Node);
        var found = new SortedDictionary<ulong, Checkpoint>();
        var answered = new HashSet<string>();
        while (reading.Count != 0 && !peers.Record.IsHeldByMajorities(answered.Contains))
        {
            var read = await Task.WhenAny(reading.Keys);
            var (manifests, isComplete) = await read;
            foreach (var manifest in manifests) found[manifest.Position.Index] = manifest;
            if (isComplete) answered.Add(reading[read]);
            reading.Remove(read);
        }

        await enough.CancelAsync();
        cancellation.ThrowIfCancellationRequested();
        return ([.. found.Values.Reverse()], peers.Record.IsHeldByMajorities(answered.Contains));
    }

    // Finds all checkpoints in the journal of one node. The result is not complete if the node stopped answering.
    private async Task<(List<Checkpoint> Found, bool IsComplete)> ReadAsync(
        NodePeer peer, LogBase oldest, CancellationToken cancellation)
    {
        var found = new List<Checkpoint>();
        var from = oldest.Index + 1;
        while (await journal.ReadAsync(peer, from, cancellation) is { } reply)
        {
            for (var at = 0; at < reply.Entries.Length; at++) Note(reply.Entries.Span[at], oldest, found);
            from += (ulong)reply.Entries.Length;

            // Skip the damaged entry. Another node has it, or it was not committed.
            if (reply.Next == EntryPresence.Damaged) from++;
            else if (reply.Next == EntryPresence.Trimmed && from <= reply.Base.Index) from = reply.Base.Index + 1;
            else if (reply.Entries.IsEmpty) return (found, true);
        }

        return (found, false);
    }

    private static void Note(JournalEntry entry, LogBase oldest, List<Checkpoint> found)
    {
        if (entry.Type != JournalEntryType.Checkpoint) return;
        var manifest = Checkpoint.Read(entry.Payload.Span);
        if (manifest is not null && manifest.Position.Index >= oldest.Index) found.Add(manifest);
    }
}
