using Gateway.FileSystem.Names;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Trees;

/// <summary>Deletes the files of abandoned uploads, and the rows of those that have ended. Not thread-safe.</summary>
internal sealed class UploadSweep(IVolumeStore store, InodeNames names, TimeProvider clock)
{
    /// <summary>How long an upload can go on after its last write.</summary>
    public static readonly TimeSpan IdleMax = TimeSpan.FromDays(1);

    private const int RowsPerPage = 1000;

    /// <summary>How long a client that has missed the last response can learn that its upload is complete.</summary>
    private static readonly TimeSpan EndedMax = TimeSpan.FromHours(1);

    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(10);

    private long? _sweptAt;

    public async Task RunAsync(CancellationToken stopping)
    {
        if (_sweptAt is { } last && clock.GetElapsedTime(last) < Pause) return;

        // What fails now is found again by the next sweep.
        _sweptAt = clock.GetTimestamp();
        for (UInt128? next = 0; next is { } first && !stopping.IsCancellationRequested;)
        {
            (var expired, next) = ReadPage(first);
            foreach (var (row, _) in expired.Where(one => one.HasFile))
                await names.RemoveAsync(row.Directory, row.Name, row.File, Caller.Root, stopping);
            if (expired.Count > 0) await store.ExecuteAsync(new Removal(expired.ConvertAll(one => one.Row)), stopping);
        }
    }

    private (List<(UploadRow Row, bool HasFile)> Expired, UInt128? Next) ReadPage(UInt128 first)
    {
        using var rows = store.OpenSnapshot();
        var page = UploadRow.List(rows, first, RowsPerPage + 1);
        var expired = page.Take(RowsPerPage).Where(row => HasExpired(rows, row)).Select(row => (row, row.TryGetPartial(rows, out _)));
        return ([.. expired], page.Count > RowsPerPage ? page[^1].Key : null);
    }

    private bool HasExpired(IRowReader rows, UploadRow row)
    {
        var now = Timestamp.NanosecondsNow(clock);
        return row.TryGetPartial(rows, out var file)
            ? now - Math.Max(row.TouchedNanoseconds, file.ChangeTime) > IdleMax.TotalNanoseconds
            : now - row.TouchedNanoseconds > EndedMax.TotalNanoseconds;
    }

    private sealed class Removal(List<UploadRow> expired) : Mutation
    {
        public override bool FreesSpace => true;

        public override void Execute(MutationContext context)
        {
            // The upload may have begun again since.
            foreach (var row in expired.Where(row => UploadRow.Find(context, row.Key) == row && !row.TryGetPartial(context, out _)))
                row.Delete(context);
        }
    }
}
