using static Gateway.FileSystem.Restores.RestoreStep;

namespace Gateway.FileSystem.Restores;

/// <summary>
/// The files with hard links that still have one of their old names within the restored path. The rows do not list the names of a file,
/// so finding them takes a walk of the tree. Few restores need it.
/// </summary>
internal sealed class IntactLinks(RestoreScope scope)
{
    private readonly HashSet<ulong> _files = [];
    private bool _isSearched;

    /// <summary>Valid after the steps of <see cref="Search()"/>.</summary>
    public bool Has(ulong file) => _files.Contains(file);

    /// <summary>The steps change nothing. There are none after the first time, or if a single file is restored.</summary>
    public IEnumerable<RestoreStep> Search()
    {
        if (_isSearched || scope.Top.Number == 0) yield break;

        _isSearched = true;
        yield return new Descend(Search(scope.Job.Source, scope.Top.Number));
    }

    /// <param name="directory">The current directory that corresponds to the source; null if it will be created.</param>
    private IEnumerable<RestoreStep> Search(ulong source, ulong? directory)
    {
        foreach (var (name, link) in scope.ListHistory(source))
        {
            if (link.Type == InodeType.Directory)
                yield return new Descend(Search(link.Inode, scope.IsMovable(link.Inode) ? link.Inode : Find(directory, name)));
            else if (scope.ReadHistory(link.Inode).Inode.Links > 1 && Find(directory, name) == link.Inode) _files.Add(link.Inode);
        }
    }

    private ulong? Find(ulong? directory, byte[] name) => directory is { } number ? scope.Find(number, name)?.Number : null;
}
