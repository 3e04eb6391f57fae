using Gateway.Cluster.Reports;
using Gateway.FileSystem.History;

namespace Gateway.Hosting.Volumes;

/// <summary>Words the files that cannot be read as differences of a verification.</summary>
internal static class UnreadableReport
{
    /// <summary>Begins with one that names all affected snapshots, because few differences are printed.</summary>
    public static IEnumerable<DifferenceReport> Of(string volume, IReadOnlyList<UnreadableFile> files)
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
}
