using System.Text;
using Gateway.Admin;
using Gateway.FileSystem;
using Gateway.FileSystem.Trees;
using Gateway.Replication.Owner;

namespace Gateway.Operations;

/// <summary>Says what was deleted in volumes that are served here. Any thread.</summary>
internal static class DeletedFiles
{
    private const int CountMax = 1000;

    public static async Task<VolumeAnswer> AnswerAsync(string path, FileTree tree, VolumeStatus volume, CancellationToken cancellation)
    {
        var found = await tree.Paths.WalkAsync(tree.Root, [.. PathNames.Split(path)], NameMatch.Exact, null, cancellation);
        if (found.Status != FileStatus.Ok || found.Attributes.Type != InodeType.Directory)
            return new VolumeAnswer($"{path} is no directory now; look at the one above it");

        var (status, names) = tree.History!.ListDeleted(found.Attributes.Inode, CountMax);
        return status switch
        {
            FileStatus.Ok => new VolumeAnswer(null) { Deleted = [.. names.Select(ToReport)] },
            FileStatus.Stale => new VolumeAnswer(HistoryProblems.NotKept(volume.Volume)),
            _ => new VolumeAnswer("the past is being loaded; try again"),
        };
    }

    private static DeletedReport ToReport(FileSystem.History.DeletedName one) => new(
        Encoding.UTF8.GetString(one.Name.Span), one.Type == InodeType.Directory, one.Size, DateTimeOffset.FromUnixTimeSeconds(one.Second));
}
