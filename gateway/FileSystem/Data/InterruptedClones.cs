using System.Collections.Concurrent;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Data;

/// <summary>
/// Finishes the clones that a crash or a lost majority has interrupted. Their files stay held until then, so that the target gets the rest
/// of the same instant, and nobody sees a part of it (ADR 68). Thread-safe.
/// </summary>
internal sealed class InterruptedClones(IVolumeStore store, FileContent content, MutationRunner mutations) : IAsyncDisposable
{
    private readonly ConcurrentDictionary<ExclusiveFiles, CloneRange> _held = [];
    private volatile bool _isClosed;

    /// <summary>Holds the files of the clones that the last owner has begun. Call before anything else can change files.</summary>
    public async Task RestoreAsync(CancellationToken cancellation)
    {
        List<CloneRange> ranges;
        using (var rows = store.OpenSnapshot()) ranges = CloneRange.List(rows);
        var locks = mutations.Volume.ContentLocks;
        foreach (var range in ranges)
            Add(range, await ExclusiveFiles.EnterAsync(locks, content.WriteBack, range.Target, range.Source, cancellation));
    }

    /// <param name="files">Are released when the clone is whole, or the volume is closed.</param>
    public void Add(CloneRange range, ExclusiveFiles files)
    {
        _held[files] = range;
        if (_isClosed) Release(files);
    }

    public async Task FinishAsync()
    {
        foreach (var (files, range) in _held)
        {
            if (await content.Changes.ResumeAsync(range) == FileStatus.Unavailable) return;
            Release(files);
            await mutations.EndUnnamedAsync(range.Source);
        }
    }

    /// <summary>If the store refuses the rest, it also refuses the waiting writers, and the next owner finishes the clone.</summary>
    public async ValueTask DisposeAsync()
    {
        await FinishAsync();
        _isClosed = true;
        foreach (var files in _held.Keys) Release(files);
    }

    private void Release(ExclusiveFiles files)
    {
        if (_held.TryRemove(files, out _)) files.Dispose();
    }
}
