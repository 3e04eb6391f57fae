using Gateway.FileSystem.Authors;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Data;

/// <summary>
/// Runs changes of file content to completion. A mutation is bounded, so a change of a very fragmented file takes several. Thread-safe.
/// </summary>
internal sealed class ContentChanges(IVolumeStore store, ChangeAuthors authors, Settler settler)
{
    private const int ReclaimsPerRoundMax = 64;

    /// <summary>A request for the free space waits for at most this many mutations.</summary>
    private const int HurriedStepsMax = 32;

    /// <summary>The rows of an extent and of the count of its slice, in the journal and in two checkpoints.</summary>
    private const long ClonedExtentBytes = 256;

    /// <summary>The space for the rows of all clones that are being made.</summary>
    private long _cloningBytes;

    /// <summary>Attaches written bytes to their file.</summary>
    public async ValueTask<FileStatus> AttachAsync(AttachMutation attach)
    {
        for (; ; )
        {
            var outcome = await store.ExecuteAsync(attach);
            if (outcome != StoreOutcome.Ok) return StoreStatus.Of(outcome);
            if (attach.Done && attach.Status == FileStatus.Ok) settler.Note(attach);
            if (attach.Done) return attach.Status;
            if (!attach.MustReclaim) continue;

            var status = await ReclaimAsync(attach.Inode.Number);
            if (status != FileStatus.Ok) return status;
        }
    }

    /// <summary>Shares the content of one range with another. Lack of space and the cancellation can only prevent its beginning.</summary>
    public async ValueTask<FileStatus> CloneAsync(CloneMutation clone, CancellationToken cancellation)
    {
        var range = clone.Range;
        var bytes = new FileRegions([(range.Offset, range.End)]).ReadPages(store, range.Source.Number, cancellation)
            .SelectMany(page => page).Sum(extent => ClonedExtentBytes + (extent.IsInline ? extent.Length : 0));
        try
        {
            var space = await store.FindSpaceAsync(Interlocked.Add(ref _cloningBytes, bytes), cancellation);
            return space == StoreOutcome.Ok ? await RunAsync(clone) : StoreStatus.Of(space);
        }
        finally
        {
            Interlocked.Add(ref _cloningBytes, -bytes);
        }
    }

    /// <summary>Finishes a clone that was interrupted. The caller has held its files since then.</summary>
    public ValueTask<FileStatus> ResumeAsync(CloneRange range) => RunAsync(new CloneMutation(authors, default, range, isResumed: true));

    /// <summary>Makes a range a hole.</summary>
    public async ValueTask<FileStatus> ZeroAsync(ZeroMutation zero)
    {
        do
        {
            var outcome = await store.ExecuteAsync(zero);
            if (outcome != StoreOutcome.Ok) return StoreStatus.Of(outcome);
        }
        while (!zero.Done);

        return zero.Status;
    }

    /// <summary>Frees all that a truncated or removed file left behind.</summary>
    public async ValueTask<FileStatus> ReclaimAsync(ulong number)
    {
        for (; ; )
        {
            var step = new ReclaimMutation(authors, number);
            var outcome = await store.ExecuteAsync(step);
            if (outcome != StoreOutcome.Ok || step.Done) return StoreStatus.Of(outcome);
        }
    }

    /// <summary>Frees some of what large removes and truncates left behind, including those from before a restart.</summary>
    public async Task ReclaimSomeAsync(CancellationToken stopping)
    {
        foreach (var number in FindReclaims(ReclaimsPerRoundMax))
        {
            if (stopping.IsCancellationRequested || await ReclaimAsync(number) != FileStatus.Ok) return;
        }
    }

    /// <summary>Frees a bounded part of that now, so that the free space shows a large file that was just removed.</summary>
    public async ValueTask HurryReclaimsAsync(CancellationToken cancellation)
    {
        for (var step = 0; step < HurriedStepsMax && FindReclaims(1) is [var number]; step++)
        {
            if (await store.ExecuteAsync(new ReclaimMutation(authors, number), cancellation) != StoreOutcome.Ok) return;
        }
    }

    private async ValueTask<FileStatus> RunAsync(CloneMutation clone)
    {
        while (!clone.Done)
        {
            var outcome = await store.ExecuteAsync(clone);
            if (outcome != StoreOutcome.Ok) return StoreStatus.Of(outcome);
            if (!clone.MustReclaim) continue;

            var status = await ReclaimAsync(clone.Range.Target.Number);
            if (status != FileStatus.Ok) return status;
        }

        return clone.Status;
    }

    private List<ulong> FindReclaims(int countMax)
    {
        var found = new List<ulong>();
        using var rows = store.OpenSnapshot();
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek([RowKeys.ReclaimPrefix]); more && found.Count < countMax; more = cursor.MoveNext())
        {
            if (!RowKeys.HasPrefix(cursor.Key, RowKeys.ReclaimPrefix)) break;
            found.Add(RowKeys.FirstNumber(cursor.Key));
        }

        return found;
    }
}
