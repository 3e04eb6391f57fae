using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Watches;

namespace Gateway.Smb.Opens;

/// <summary>The CHANGE_NOTIFY state of a directory open.</summary>
/// <remarks>Threading: any.</remarks>
internal sealed class DirectoryWatch
{
    private readonly Lock _gate = new();
    private Watch? _watch;

    /// <summary>
    /// The directory's watch. The first request sets the filter and the buffer size; later ones get the accumulated changes
    /// (MS-FSA 2.1.5.10). Null if there are too many watches.
    /// </summary>
    public Watch? Start(SmbOpen open, ChangedParts filter, bool subtree, int bytesMax, SecurityToken reader)
    {
        Watch added;
        lock (_gate)
        {
            if (_watch is { } present) return present;
            if (open.File is not { } directory) return null;
            if (directory.Tree.Watches.Add(directory.File, filter, subtree, bytesMax, reader) is not { } watch) return null;

            _watch = added = watch;
        }

        open.OnClosing(added.Dispose);
        return added;
    }

    /// <summary>Later changes are reported as far as this token may see them.</summary>
    public void ReadAs(SecurityToken reader)
    {
        lock (_gate) _watch?.Reader = reader;
    }
}
