using System.Text;
using System.Text.Json;
using Gateway.Cluster.Reports;
using Gateway.FileSystem;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Jobs;
using Gateway.FileSystem.Trees;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Store;

namespace Gateway.Hosting.Volumes;

/// <summary>Compares the replicas of a path or a volume, and finds the files that cannot be read.</summary>
internal sealed class VerifyJob(string volume, OwnedVolume owned, FileTree tree, JobRecord record) : Job(record)
{
    public const int RunningMax = 8;

    /// <summary>The record keeps only the first differences.</summary>
    private const int StoredLettersMax = 16 << 10;

    private readonly VerifyProgress _progress = new(Read(record).Position);

    /// <summary>Null until it is complete, and if the path does not exist.</summary>
    public VerifyReport? Report { get; private set; }

    public override (long Done, long Total) Progress => (_progress.Done, _progress.Total);

    public override string Detail => JsonSerializer.Serialize(
        Report is { } report ? new Stored(null, Shorten(report)) : new Stored(_progress.Position, null), JsonSerializerOptions.Web);

    public static VerifyReport? ReportOf(JobRecord job) => job is { Kind: JobKind.Verify, Ended: not null } ? Read(job).Report : null;

    // One that has an id was read from its record, which has ended since.
    public override bool Begin(MutationContext rows) =>
        Record.Id == 0 && JobRows.ListActive(rows).Count(one => one.Kind == JobKind.Verify) < RunningMax;

    public override async Task<FileStatus> RunAsync(CancellationToken cancellation)
    {
        Report = Record.Path.Length == 0 ? await RunForVolumeAsync(cancellation) : await RunForPathAsync(cancellation);
        return Report is null ? FileStatus.NoEntry : Report.Clean ? FileStatus.Ok : FileStatus.InputOutput;
    }

    public override string Explain(FileStatus failure) => Report is null ? "the path does not exist" : "differences were found";

    private static Stored Read(JobRecord job) => JsonSerializer.Deserialize<Stored>(job.Detail ?? "{}", JsonSerializerOptions.Web)!;

    // Operators see the record, and need not be allowed to know the digest of the file.
    private static VerifyReport Shorten(VerifyReport report)
    {
        var letters = 0;
        var kept = report.Differences.TakeWhile(one => (letters += one.ToString().Length) <= StoredLettersMax).ToList();
        if (report.Differences.Count - kept.Count is > 0 and var rest) kept.Add(new("", "further differences", $"{rest} were not stored"));
        return report with { File = null, Differences = kept };
    }

    /// <summary>Begins with a difference that names all affected snapshots, because few differences are printed.</summary>
    private static IEnumerable<DifferenceReport> ListUnreadable(string volume, IReadOnlyList<UnreadableFile> files)
    {
        if (files.Count == 0) yield break;

        var places = files.GroupBy(file => file.Place).ToList();
        var more = files.Count < UnreadableSearch.FilesMax ? "" : $"; only about {UnreadableSearch.FilesMax} of the files are listed";
        yield return new DifferenceReport(
            "", $"volume {volume}", $"has content that cannot be read: {string.Join(", ", places.Select(place => place.Key))}{more}");
        foreach (var file in places.SelectMany(place => place))
            yield return new DifferenceReport("", file.Place, Describe(volume, file));
    }

    private static string Describe(string volume, UnreadableFile file) =>
        file.Path.Length == 0 ? $"the old values of {volume} are still being loaded, or cannot be read from the nodes"
        : file.IsFreed ? $"/{volume}{file.Path} has lost content: slice {file.Slice} was deleted"
        : $"/{volume}{file.Path} cannot be read: too few intact copies of slice {file.Slice} were found";

    private async Task<VerifyReport> RunForVolumeAsync(CancellationToken cancellation)
    {
        var result = await owned.VerifyAsync(null, null, _progress, cancellation);
        await YieldThread();
        var report = Describe(result, null, cancellation);
        if (result.HasDamagedRows) return report;

        var miscounts = tree.Quotas.Verify(cancellation).ConvertAll(problem => new DifferenceReport("", $"quotas of {volume}", problem));
        return report with { Clean = report.Clean && miscounts.Count == 0, Differences = [.. report.Differences, .. miscounts] };
    }

    private async Task<VerifyReport?> RunForPathAsync(CancellationToken cancellation)
    {
        // Buffered data belongs to the file too.
        await tree.FlushAsync();
        await YieldThread();
        var collected = tree.Slices.Collect([.. PathNames.Of(Record.Path).Select(Encoding.UTF8.GetBytes)], cancellation);
        if (collected.Status != FileStatus.Ok) return null;

        var digest = collected.Content is { } content ? await tree.Slices.DigestAsync(content, cancellation) : null;
        var result = await owned.VerifyAsync(collected.Slices, collected.Rows, _progress, cancellation);
        var status = owned.Status;
        var holders = status.Layout is null ? null : collected.Slices.SelectMany(slice => owned.NodesOf(slice.Id).Nodes).ToHashSet();
        var nodes = status.Nodes.Where(node => !node.IsNonVoting || holders?.Contains(node.Node) == true);
        return Describe(result, collected.Inodes, cancellation) with
        {
            FilesChecked = collected.Inodes.Count,
            File = collected.Content is null ? null : FileReport.Of(collected.Content, digest, result, nodes, holders is not null),
        };
    }

    private VerifyReport Describe(VerifyResult result, IEnumerable<ulong>? inodes, CancellationToken cancellation)
    {
        // Damaged rows close the volume, and are the result. After any other stop, the result is incomplete.
        if (!result.HasDamagedRows) cancellation.ThrowIfCancellationRequested();
        var unreadable = result.HasDamagedRows ? [] : tree.History!.FindUnreadable(result.Unreadable, inodes, cancellation);
        return new VerifyReport
        {
            Clean = result.Clean && unreadable.Count == 0,
            SlicesChecked = result.SlicesChecked,
            SlicesSpilled = result.SlicesSpilled,
            EntriesChecked = result.EntriesChecked,
            BytesRead = result.BytesRead,
            Differences =
            [
                .. ListUnreadable(volume, unreadable),
                .. result.Differences.Select(found => new DifferenceReport(found.Node, found.What, found.Problem)),
            ],
        };
    }

    private sealed record Stored(VerifyPosition? Position, VerifyReport? Report);
}
