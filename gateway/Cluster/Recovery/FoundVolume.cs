using Gateway.Replication.Quorum;
using Gateway.Replication.Salvage;

namespace Gateway.Cluster.Recovery;

/// <summary>What the nodes that responded have of one volume.</summary>
/// <param name="Copies">The best log first (quorum-protocol.md §6.3), after the copies of a later era.</param>
/// <param name="Scan">Of the best log without damage, if there is one.</param>
/// <param name="Saved">The records in that log; null if it has none that may be used.</param>
internal sealed record FoundVolume(Guid Id, IReadOnlyList<ISurveyedCopy> Copies, JournalScan Scan, SavedRecords? Saved)
{
    private const int ShortIdLength = 8;

    public string ShortId => Id.ToString("D")[..ShortIdLength];

    /// <summary>The highest generation that a copy has seen.</summary>
    public ulong Generation => Copies.Max(copy => copy.Head.Generation);

    /// <summary>The highest epoch that a copy of the latest era has promised.</summary>
    public ulong Epoch => Copies.Where(IsOfLatestEra).Max(copy => copy.Head.Epoch);

    /// <param name="acceptsPartial">Records that the secret does not authenticate may be used.</param>
    public static async Task<FoundVolume> ReadAsync(
        IEnumerable<ISurveyedCopy> found, RecordsSeal seal, bool acceptsPartial, CancellationToken cancellation)
    {
        List<ISurveyedCopy> copies =
        [
            .. found.OrderByDescending(copy => (EraOf(copy), copy.Head.Last.Epoch, copy.Head.Last.Index))
                .ThenBy(copy => copy.Head.Node, StringComparer.Ordinal),
        ];
        var scan = await JournalScan.RunAsync(copies[0], copies, cancellation);
        foreach (var other in copies.Skip(1).TakeWhile(copy => EraOf(copy) == EraOf(copies[0])))
        {
            if (!scan.IsDamaged) break;
            if (await JournalScan.RunAsync(other, copies, cancellation) is { IsDamaged: false } intact) scan = intact;
        }

        var saved = seal.Open(scan.Records);
        return new FoundVolume(copies[0].Head.Volume, copies, scan, saved is { IsPartial: true } && !acceptsPartial ? null : saved);
    }

    /// <summary>False for a copy of a history that a forced recovery has given up.</summary>
    public bool IsOfLatestEra(ISurveyedCopy copy) => EraOf(copy) == EraOf(Copies[0]);

    private static ulong EraOf(ISurveyedCopy copy) => RecoveryEra.StartOf(copy.Head.Generation);
}
