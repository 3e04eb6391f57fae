using System.Buffers.Binary;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.Replication.Backups;

/// <summary>The rows and the catalog of a point, in a directory. They can be read while they advance in their chain.</summary>
/// <remarks>One caller at a time changes them, and any thread reads.</remarks>
internal sealed class PointRows : IAsyncDisposable
{
    private static readonly LmdbOptions Small = new() { BufferBytes = 16 << 20, BufferRows = 16 << 10, ReplayedBytes = 16 << 20 };

    private readonly List<LmdbRowStore> _opened = [];
    private BackupSlices? _slices;
    private string? _catalogDamage;
    private ObjectId? _runsTried;
    private volatile bool _hasFailed;

    private PointRows(string directory, FoundPoint point) => (Directory, Point) = (directory, point);

    public string Directory { get; }

    public FoundPoint Point { get; private set; }

    public LmdbRowStore Rows { get; private set; } = null!;

    public BackupSlices Slices => _slices!;

    /// <summary>The size of the objects of the chain.</summary>
    public long Bytes { get; private set; }

    /// <summary>The rows may be wrong, and must be loaded again.</summary>
    public bool IsBroken => _hasFailed || _opened[0].Damaged.IsCompleted || _opened[1].Damaged.IsCompleted;

    /// <summary>Completes when the rows are those of a point. Between two, they may refer to slices that were never sent.</summary>
    public Task Settled { get; private set; } = Task.CompletedTask;

    /// <summary>The backup lacks some old values, so it is of no use to wait for them.</summary>
    public bool LacksRuns { get; private set; }

    public static void Delete(string directory)
    {
        if (System.IO.Directory.Exists(directory)) System.IO.Directory.Delete(directory, recursive: true);
    }

    /// <summary>Replaces the content of the directory, beginning with the base of the chain.</summary>
    public static async Task<PointRows> LoadAsync(string directory, FoundPoint point, CancellationToken cancellation)
    {
        Delete(directory);
        var loaded = new PointRows(directory, point);
        try
        {
            loaded.Rows = loaded.Open("rows");
            await loaded.OpenSlicesAsync(cancellation);
            await point.RebuildAsync(loaded.Slices, loaded.Rows, cancellation);
            return loaded;
        }
        catch
        {
            await loaded.DisposeAsync();
            Delete(directory);
            throw;
        }
    }

    /// <summary>Goes on with what an earlier process has left. Null if that does not lead to the point.</summary>
    public static async Task<PointRows?> TryResumeAsync(string directory, FoundPoint point, CancellationToken cancellation)
    {
        if (!System.IO.Directory.Exists(directory)) return null;
        var (resumed, isDone) = (new PointRows(directory, point), false);
        try
        {
            resumed.Rows = resumed.Open("rows");
            if (!point.Covers(resumed.Rows.Applied)) return null;
            await resumed.OpenSlicesAsync(cancellation);
            await point.ReplayAsync(resumed.Rows, point.ReadJournalAsync(resumed.Rows.Applied.Index, cancellation));
            isDone = true;
            return resumed;
        }
        catch (Exception error) when (error is LmdbException or BackupException { Fault: BackupFault.Damaged })
        {
            return null;
        }
        finally
        {
            if (!isDone) await resumed.DisposeAsync();
        }
    }

    /// <summary>
    /// Fetches all that a later point of the chain adds, and only then changes the rows. So a target that goes away leaves them at a point.
    /// </summary>
    public async Task AdvanceAsync(FoundPoint later, CancellationToken cancellation)
    {
        await using var spool = new FileStream(
            Path.Join(Directory, "journal"), FileMode.Create, FileAccess.ReadWrite, FileShare.None, 0, FileOptions.DeleteOnClose);
        var length = new byte[sizeof(int)];
        await foreach (var frame in later.ReadJournalAsync(Rows.Applied.Index, cancellation))
        {
            BinaryPrimitives.WriteInt32LittleEndian(length, frame.Length);
            await spool.WriteAsync(length, cancellation);
            await spool.WriteAsync(frame, cancellation);
        }

        var settled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            _catalogDamage = await later.Chain.ExtendCatalogAsync(Slices.Catalog, Point.Id, _catalogDamage, cancellation);
            Settled = settled.Task;
            await later.ReplayAsync(Rows, ReadFramesAsync(spool));
            Bytes += later.Chain.Points.Where(one => one.Id > Point.Id).Sum(one => one.Point!.Packs.Sum(pack => (long)pack.Bytes));
            Point = later;
        }
        catch (Exception error) when (Settled == settled.Task || error is not (BackupException or OperationCanceledException))
        {
            _hasFailed = true;
            throw;
        }
        finally
        {
            settled.SetResult();
        }
    }

    /// <summary>Loads the old values that snapshots and history need: a base has only the run that was being written.</summary>
    public async Task LoadRunsAsync(CancellationToken cancellation)
    {
        if (_runsTried == Point.Id) return;
        List<SlicedRun> runs;
        using (var present = Rows.OpenSnapshot())
            runs = HistoryRow.Find(present) is { } history ? SlicedRun.ReadAll(present, history.FirstRun, uint.MaxValue) : [];

        // The newest first: they are asked for most.
        var lacks = false;
        foreach (var run in Enumerable.Reverse(runs).Where(run => !Rows.HasRun(run.Number)))
            lacks |= !await TryLoadAsync(run, cancellation);
        (LacksRuns, _runsTried) = (lacks, Point.Id);
    }

    /// <summary>Waits for open snapshots. Later reads throw <see cref="ObjectDisposedException"/>.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_slices is not null) await _slices.DisposeAsync();
        _opened.ForEach(rows => rows.Dispose());
    }

    private static async IAsyncEnumerable<byte[]> ReadFramesAsync(FileStream spool)
    {
        var length = new byte[sizeof(int)];
        for (spool.Position = 0; spool.Position < spool.Length;)
        {
            await spool.ReadExactlyAsync(length);
            var frame = new byte[BinaryPrimitives.ReadInt32LittleEndian(length)];
            await spool.ReadExactlyAsync(frame);
            yield return frame;
        }
    }

    private async Task OpenSlicesAsync(CancellationToken cancellation)
    {
        _slices = await Point.OpenSlicesAsync(Open("catalog"), () => Open("newest"), cancellation);
        (_catalogDamage, Bytes) = (_slices.Problem, _slices.Catalog.Objects.Sum(stored => (long)stored.Bytes));
    }

    private LmdbRowStore Open(string name)
    {
        // Damaged rows were set aside for a rebuild from the nodes, which a cache does not get.
        var path = Path.Join(Directory, name);
        if (System.IO.Directory.Exists(Path.Join(path, "former"))) Delete(path);
        var rows = LmdbRowStore.Open(path, Small);
        _opened.Add(rows);
        return rows;
    }

    private async Task<bool> TryLoadAsync(SlicedRun run, CancellationToken cancellation)
    {
        var parts = new List<ReadOnlyMemory<byte>>();
        foreach (var slice in run.Slices)
        {
            if (await Slices.ReadAsync(slice, isBulk: false, cancellation) is not { } content
                || !CheckpointSlice.TryRead(content, out var part))
            {
                return false;
            }

            parts.Add(part);
        }

        Rows.AddRun(run.Number, parts);
        return true;
    }
}
