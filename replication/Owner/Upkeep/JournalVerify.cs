using Gateway.Replication.Journal;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Compares the committed journal entries of all nodes, as they are on the disks.</summary>
/// <param name="journal">Reads the entries that differ, to find out which rows they change. Null if all differences count.</param>
internal sealed class JournalVerify(
    Guid volume, IReadOnlyList<NodePeer> peers, IJournalReading? journal, Differences differences, TimeProvider time)
{
    private const int EntriesPerRequest = 512;

    private static readonly TimeSpan CatchUpMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan CatchUpPause = TimeSpan.FromMilliseconds(50);

    private ReadOnlyMemory<JournalEntry> _read;

    /// <summary>Compares the entries that no node has trimmed. Returns how many were compared.</summary>
    /// <param name="after">The comparison starts after this entry.</param>
    /// <param name="rows">Reports only differences in entries that change one of these rows; null for all differences.</param>
    /// <param name="commitIndex">The last entry to compare.</param>
    public async Task<long> RunAsync(ulong after, RowFilter? rows, ulong commitIndex, CancellationToken cancellation)
    {
        var bases = await Task.WhenAll(peers.Select(peer => BaseOfAsync(peer, commitIndex, cancellation)));
        var from = Math.Max(bases.Max(), after) + 1;
        var entries = 0L;
        while (from <= commitIndex)
        {
            var count = (int)Math.Min(EntriesPerRequest, commitIndex - from + 1);
            var copies = await Task.WhenAll(peers.Select(peer => ReadAsync(peer, from, count, cancellation)));
            for (var at = 0; at < count; at++)
            {
                var found = CompareEntry(from + (ulong)at, at, copies);
                if (found.Count == 0 || rows is not null && !await ConcernsAsync(found, rows, cancellation)) continue;
                foreach (var (peer, index, problem) in found) differences.Note(peer, $"entry {index}", problem);
            }

            entries += count;
            from += (ulong)count;
        }

        return entries;
    }

    // Waits a moment for the last entries: it is not a difference if the slowest node gets them later than the majority.
    private async Task<ulong> BaseOfAsync(NodePeer peer, ulong commitIndex, CancellationToken cancellation)
    {
        var began = time.GetTimestamp();
        while (true)
        {
            if (await peer.ConditionAsync(volume, cancellation) is not { } condition) return 0;
            if (condition.LastIndex >= commitIndex || time.GetElapsedTime(began) > CatchUpMax)
                return condition.BaseIndex;
            await Task.Delay(CatchUpPause, time, cancellation);
        }
    }

    // Null when the node does not answer.
    private async Task<EntryCopy[]?> ReadAsync(NodePeer peer, ulong from, int count, CancellationToken cancellation)
    {
        if (peer.IsUp && await peer.VerifyJournalAsync(volume, from, count, cancellation) is { } entries) return entries;
        differences.NoteUnreachable(peer);
        return null;
    }

    // True if the entry changes one of the rows, or if no node can say whether it does.
    private async Task<bool> ConcernsAsync(
        List<(NodePeer Peer, ulong Index, string Problem)> found, RowFilter rows, CancellationToken cancellation)
    {
        var index = found[0].Index;
        if (Find(index) is { } known) return Changes(known, rows);
        foreach (var peer in peers.Where(peer => peer.IsUp && !found.Exists(one => one.Peer == peer)))
        {
            if (await journal!.ReadAsync(peer, index, cancellation) is not { } run) continue;
            _read = run.Entries;
            if (Find(index) is { } entry) return Changes(entry, rows);
        }

        return true;
    }

    private JournalEntry? Find(ulong index) =>
        !_read.IsEmpty && index >= _read.Span[0].Index && index - _read.Span[0].Index < (ulong)_read.Length
            ? _read.Span[(int)(index - _read.Span[0].Index)]
            : null;

    private static bool Changes(JournalEntry entry, RowFilter rows)
    {
        if (entry.Type != JournalEntryType.Transaction) return false;
        var changes = TransactionRecord.ReadRows(entry.Payload.Span);
        while (changes.MoveNext())
        {
            if (rows(changes.Key)) return true;
        }

        return false;
    }

    private List<(NodePeer Peer, ulong Index, string Problem)> CompareEntry(ulong index, int at, EntryCopy[]?[] copies)
    {
        var found = new List<(NodePeer Peer, ulong Index, string Problem)>();

        // The entry that most nodes have is the committed one. Equal chains mean equal histories.
        var majority = copies.Where(entries => entries is not null && at < entries.Length)
            .Select(entries => entries![at])
            .Where(copy => copy.Presence == EntryPresence.Present)
            .GroupBy(copy => copy).OrderByDescending(group => group.Count()).FirstOrDefault()?.Key;
        for (var slot = 0; slot < copies.Length; slot++)
        {
            if (copies[slot] is not { } entries) continue;
            var copy = at < entries.Length ? entries[at] : new EntryCopy(EntryPresence.Absent, 0, 0, 0);
            if (copy.Presence == EntryPresence.Trimmed || copy == majority) continue;
            var problem = copy.Presence switch
            {
                EntryPresence.Absent => "is missing",
                EntryPresence.Damaged => "is damaged",
                _ => "differs from the entry on the other nodes",
            };
            found.Add((peers[slot], index, problem));
        }

        return found;
    }
}
