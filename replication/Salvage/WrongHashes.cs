using Gateway.Replication.Journal;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Salvage;

/// <summary>Finds out whether nothing but a hash of the rows keeps a gateway from rebuilding them (quorum-protocol.md §10.3).</summary>
public sealed class WrongHashes : IRebuildSource
{
    private readonly JournalScan _scan;
    private readonly IReadOnlyList<ISurveyedCopy> _holders;

    private WrongHashes(JournalScan scan, IReadOnlyList<ISurveyedCopy> holders) => (_scan, _holders) = (scan, holders);

    /// <summary>Returns the entry at which the rows do not match their hash; 0 if a rebuild works, or fails for another reason.</summary>
    /// <param name="holders">The copies from which slices of a checkpoint may be read.</param>
    public static async Task<ulong> FindAsync(JournalScan scan, IReadOnlyList<ISurveyedCopy> holders, CancellationToken cancellation)
    {
        var check = new RebuildCheck(new WrongHashes(scan, holders));
        if (scan.Copy.Head.BaseIndex == 0) return (await check.ReplayAsync(null, cancellation))?.WrongHashAt ?? 0;

        var wrongAt = 0UL;
        foreach (var checkpoint in scan.Checkpoints)
        {
            var sum = await check.AddUpAsync(checkpoint, cancellation);
            if (sum == checkpoint.Sum) return (await check.ReplayAsync(checkpoint, cancellation))?.WrongHashAt ?? 0;
            if (sum is not null) wrongAt = Math.Max(wrongAt, checkpoint.Position.Index);
        }

        return wrongAt;
    }

    Task<ReadOnlyMemory<byte>?> IRebuildSource.ReadRowsAsync(SliceRef slice, CancellationToken cancellation) =>
        JournalScan.ReaderOf(_holders)(slice, cancellation);

    async Task<bool> IRebuildSource.ReadJournalAsync(ulong after, Action<JournalEntry> note, CancellationToken cancellation)
    {
        var isIntact = true;
        await JournalScan.ReadAsync(_scan.Copy, after, Note, cancellation);
        return isIntact;

        void Note(ulong index, JournalEntry? entry)
        {
            isIntact &= entry is not null;
            if (isIntact) note(entry!);
        }
    }
}
