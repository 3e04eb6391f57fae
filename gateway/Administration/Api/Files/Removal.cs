using Gateway.FileSystem;

namespace Gateway.Administration.Api.Files;

/// <summary>Deletes a file or a tree. It stops at the first refusal.</summary>
internal static class Removal
{
    /// <summary>The number of files removed concurrently, so that they share flushes of the journal.</summary>
    private const int Together = 64;

    public static async Task RunAsync(FileVisit visit, string path, bool isRecursive)
    {
        var top = await visit.LocateAsync(path);
        visit.RequireMovable(top, path);
        var left = new Stack<FilePlace>([top]);
        while (left.TryPeek(out var place))
        {
            visit.Aborted.ThrowIfCancellationRequested();
            var entries = isRecursive && place.Present is { Type: InodeType.Directory } directory
                ? (await DirectoryPage.ReadAsync(visit, directory.Inode, 0, Together, path)).Entries
                    .ConvertAll(entry => new FilePlace(directory, entry.Name, entry.Attributes))
                : [];
            if (entries.Count == 0) await RemoveAsync(visit, left.Pop(), path);

            var byKind = entries.ToLookup(entry => entry.Present is { Type: InodeType.Directory });
            await Task.WhenAll(byKind[false].Select(file => RemoveAsync(visit, file, $"a file in {path}")));
            foreach (var below in byKind[true]) left.Push(below);
        }
    }

    private static async Task RemoveAsync(FileVisit visit, FilePlace place, string path)
    {
        var removed =
            await visit.Tree.Names.RemoveAsync(place.Directory.Inode, place.Name, place.Present!.Value.Inode, visit.Caller, visit.Aborted);
        if (removed.Status != FileStatus.NoEntry) ApiException.Require(removed.Status, path);
    }
}
