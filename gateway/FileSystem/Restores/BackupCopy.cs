using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Services;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;
using static Gateway.FileSystem.Restores.RestoreStep;

namespace Gateway.FileSystem.Restores;

/// <summary>
/// Copies the content that the steps of one restore need from a backup into new slices. A slice that the volume still has is copied too,
/// because its loss may be the reason for the restore.
/// </summary>
internal sealed class BackupCopy(TreeServices tree, IBackedUpFiles backup)
{
    /// <summary>Each holds a slice and its copy in memory.</summary>
    private const int CopiesAtOnce = 8;

    /// <summary>A step ends with the extent that reaches this much content.</summary>
    private const int StepBytes = 32 << 20;

    /// <summary>New files that must never get a name, because a part of them is damaged in the backup.</summary>
    private readonly HashSet<RestoredInode> _broken = [];

    /// <summary>The content of an inode directly follows the step that makes it.</summary>
    private Make? _made;

    /// <summary>The steps that stand for one of the plan.</summary>
    public IEnumerable<RestoreStep> Prepare(RestoreStep step) => step switch
    {
        Make make => [_made = WithClass(make)],
        Fill fill => Split(fill, _made!),
        _ => [step],
    };

    /// <summary>Stores the content of a batch, and executes it. The slices that it has not used are freed.</summary>
    /// <exception cref="Replication.Backups.BackupException">The backup cannot be read.</exception>
    public async Task<FileStatus> CommitAsync(
        List<RestoreStep> batch, RestoreChanges changes, Func<List<RestoreStep>, Task<FileStatus>> execute, CancellationToken cancellation)
    {
        var fetches = batch.OfType<Fetch>().Where(fetch => !_broken.Contains(fetch.Owner)).ToList();
        List<RestoreStep> used = [];
        try
        {
            if (await CopyAsync(fetches, cancellation) is not StoreOutcome.Ok and var failure) return StoreStatus.Of(failure);
            cancellation.ThrowIfCancellationRequested();

            // After any other failure, rows may refer to the slices.
            var status = await execute(used = [.. batch.SelectMany(step => Finish(step, changes))]);
            if (status == FileStatus.NoSpace) used = [];
            return status;
        }
        finally
        {
            // If this fails too, the volume is lost, and the nodes collect the slices of its epoch.
            var written = fetches.SelectMany(fetch => fetch.Copies.Values).Select(extents => extents[0].Slice);
            var unused = written.Except(used.OfType<Attach>().SelectMany(attach => attach.Slices));
            await Task.WhenAll(
                unused.Select(slice => tree.Store.ExecuteAsync(new AbandonMutation(slice), CancellationToken.None).AsTask()));
        }
    }

    private static IEnumerable<RestoreStep> Split(Fill fill, Make made)
    {
        for (int first = 0, end = 0, bytes = 0; end < fill.Extents.Count;)
        {
            bytes += fill.Extents[end++].Extent.Length;
            if (bytes < StepBytes && end < fill.Extents.Count) continue;
            yield return new Fetch(new Fill(fill.Inode, Source: 0, fill.Extents[first..end]), made);
            (first, bytes) = (end, 0);
        }
    }

    // What was overwritten in a slice is not copied. Extents of a file that was cloned into itself may overlap.
    private static byte[] Compact(byte[] content, Extent[] extents)
    {
        if (Array.Exists(extents, one => one.SliceOffset < 0 || one.Length <= 0 || one.Length > content.Length - one.SliceOffset))
            throw new InvalidDataException("An extent lies outside of its slice.");
        if (extents.Sum(one => (long)one.Length) is var needed && needed >= content.Length) return content;

        var (bytes, offset) = (new byte[needed], 0);
        foreach (ref var extent in extents.AsSpan())
        {
            content.AsSpan(extent.SliceOffset, extent.Length).CopyTo(bytes.AsSpan(offset));
            (extent, offset) = (extent with { SliceOffset = offset }, offset + extent.Length);
        }

        return bytes;
    }

    // The class in the backup is that of another place, or of another layout.
    private Make WithClass(Make make)
    {
        if (make.Historical.Inode is not { IsFile: true } inode) return make;

        using var rows = tree.Store.OpenSnapshot();
        inode.ContentClass = make.IsOfDirectory ? default : tree.Mutations.Volume.FindClass(rows, make.Place.Anchor);
        return make with { Historical = make.Historical with { Inode = inode } };
    }

    private async Task<StoreOutcome> CopyAsync(List<Fetch> fetches, CancellationToken cancellation)
    {
        var bytes = fetches.Sum(fetch => fetch.Part.ContentBytes);
        var outcome = bytes == 0 ? StoreOutcome.Ok : await tree.Store.FindSpaceAsync(bytes, cancellation);
        var parts = fetches.SelectMany(fetch => fetch.Part.InSlices.GroupBy(one => one.Slice), (fetch, group) => (fetch, group));
        var limits = new ParallelOptions { MaxDegreeOfParallelism = CopiesAtOnce, CancellationToken = cancellation };
        await Parallel.ForEachAsync(parts, limits, async (part, stop) =>
        {
            var (fetch, slice, extents) = (part.fetch, part.group.Key, part.group.ToArray());
            if (outcome != StoreOutcome.Ok || await backup.ReadAsync(slice, stop) is not { } content) return;

            // A write that was cancelled could leave a slice that nobody knows.
            var contentClass = fetch.Made.Historical.Inode.ContentClass;
            var written = await tree.Store.WriteSliceAsync(Compact(content, extents), null, contentClass, CancellationToken.None);
            if (written.Outcome != StoreOutcome.Ok) outcome = written.Outcome;
            else fetch.Copies[slice] = Array.ConvertAll(extents, extent => extent with { Slice = written.Slice });
        });
        return outcome;
    }

    private IEnumerable<RestoreStep> Finish(RestoreStep step, RestoreChanges changes)
    {
        switch (step)
        {
            case Link link when _broken.Contains(link.Inode):
                changes.TakeBack(link.Replaced is null ? RestoreChange.Added : RestoreChange.Changed, link.Place);
                changes.NoteAbsent(link.Place);
                return [];
            case Fetch fetch when fetch.Part.InSlices.All(extent => fetch.Copies.ContainsKey(extent.Slice)):
                var copied = fetch.Copies.Values.SelectMany(extents => extents).Select(extent => (extent, (byte[]?)null));
                return [new Attach(fetch.Part with { Extents = [.. fetch.Part.Extents.Where(one => one.Inline is not null), .. copied] })];

            // A range without an extent would be read as zeros. A directory needs its name, so it loses its streams instead.
            case Fetch { Made.IsOfDirectory: true } fetch:
                changes.NoteAbsent(fetch.Made.Place);
                return [new RemoveStreams(fetch.Owner, Streams: 1)];
            case Fetch fetch:
                _broken.Add(fetch.Owner);
                return [];
            default:
                return [step];
        }
    }
}
