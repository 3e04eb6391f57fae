using System.Text.Json;
using Gateway.Cluster.Recovery;
using Gateway.Replication.Backups;
using Gateway.Replication.Control;
using Gateway.Replication.Links;

namespace Gateway.Cluster.Backups;

/// <summary>
/// The latest copy of the cluster's records in a backup, for a reader of an earlier state. It says who has lost access since. An intruder
/// can forge it, so it only ever takes access away, and nothing in it can make a restore fail.
/// </summary>
internal sealed class LaterRecords
{
    private readonly List<string> _problems = [];
    private SavedRecords? _records;
    private uint _turn;

    private LaterRecords()
    {
    }

    public static LaterRecords None => new();

    /// <summary>The highest point of each volume, whatever state was asked for.</summary>
    public List<PointSearch> Latest { get; } = [];

    /// <param name="chosen">The points that the reader uses. If the latest is among them, no more is read.</param>
    /// <param name="scratch">A directory that it may create and delete.</param>
    /// <exception cref="BackupException">The target does not answer.</exception>
    public static async Task<LaterRecords> ReadAsync(
        Backup backup, ClusterSecret secret, IEnumerable<BackupPoint> chosen, string scratch, CancellationToken cancellation)
    {
        var later = new LaterRecords();
        foreach (var volume in await backup.ListVolumesAsync(cancellation))
        {
            await later.TryAsync(async () =>
            {
                if (await PointSearch.OpenAsync(volume, null, cancellation) is { } search) later.Latest.Add(search);
            });
        }

        // Each volume has all records. A site that has taken the backup over may have another clock, so the turn comes first.
        foreach (var search in later.Latest.OrderByDescending(search => (search.Head.Chain.Last.Writer.Turn, search.Head.WrittenAt)))
        {
            if (later._records is not null || chosen.Any(point => point.Chain.Last == search.Head.Chain.Last)) break;
            await later.TryAsync(() => later.ReadAsync(search, new RecordsSeal(secret), scratch, cancellation));
        }

        return later;
    }

    /// <summary>Takes these records if they are newer, and whole. Those that cannot be read have no volumes.</summary>
    /// <param name="turn">That of their writer.</param>
    public bool TryAdvance(SavedRecords records, uint turn)
    {
        if (records is { IsPartial: true } or { Values.Volumes.Count: 0 } || CompareTo(records, turn) >= 0) return false;
        (_records, _turn) = (records, turn);
        return true;
    }

    /// <summary>The earlier records, without the access that has ended since, and a sentence about each difference.</summary>
    /// <param name="turn">That of the writer from which the earlier records are.</param>
    public (SavedRecords Records, List<string> Warnings) Restrict(SavedRecords earlier, uint turn, DateTimeOffset now)
    {
        var warnings = _problems.Take(1).Select(WarnOfProblem).ToList();
        if (_records is not { } later || CompareTo(earlier, turn) <= 0) return (earlier, warnings);

        Func<SavedRecords, SavedRecords>[] steps =
        [
            records => records with { Values = new RevokedAccounts(later.Values, now, warnings).RestrictUsers(records.Values) },
            records => records with { Values = new RevokedAccounts(later.Values, now, warnings).RestrictAdministration(records.Values) },
            records => records with { Values = new RevokedAccounts(later.Values, now, warnings).RestrictDomain(records.Values) },
            new RevokedSharing(later, now, warnings).RestrictExports,
            new RevokedSharing(later, now, warnings).RestrictShares,
            new RevokedSharing(later, now, warnings).RestrictClaims,
        ];
        foreach (var step in steps)
        {
            try
            {
                earlier = step(earlier);
            }
            catch (Exception error) when (error is StartException or JsonException or ControlPlaneException)
            {
                warnings.Add(WarnOfProblem(error.Message));
            }
        }

        return (earlier, warnings);
    }

    private static string WarnOfProblem(string problem) =>
        $"Access that was taken away later may be back. Check users, tokens, exports and shares: {problem.TrimEnd('.')}.";

    private int CompareTo(SavedRecords other, uint turn) =>
        _records is null ? -1 : (_turn, _records.SavedAt).CompareTo((turn, other.SavedAt));

    private async Task TryAsync(Func<Task> read)
    {
        try
        {
            await read();
        }
        catch (BackupException error) when (error.Fault is BackupFault.Damaged or BackupFault.TooNew)
        {
            _problems.Add(error.Message);
        }
    }

    private async Task ReadAsync(PointSearch search, RecordsSeal seal, string scratch, CancellationToken cancellation)
    {
        byte[]? row;
        CatalogFiles.Delete(scratch);
        try
        {
            using var files = new CatalogFiles(scratch);
            var opened = 0;
            row = await search.ReadRecordsAsync(() => files.Open($"catalog-{opened++}"), cancellation);
        }
        finally
        {
            CatalogFiles.Delete(scratch);
        }

        _problems.AddRange(search.Warnings);
        _turn = search.Head.Chain.Last.Writer.Turn;
        if (seal.Open(row) is { IsPartial: false } records) _records = records;
        else if (row is not null) _problems.Add($"the latest records in volume {search.Head.Volume} cannot be read");
    }
}
