using System.Text;
using Gateway.FileSystem;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Microsoft.Win32.SafeHandles;

namespace Gateway.Cluster.Extraction;

/// <summary>Walks the directories of a volume and copies their entries. It does not recurse, as a volume may have any depth.</summary>
/// <param name="path">The names that lead to the only subtree to copy; empty for the whole volume.</param>
internal sealed class TreeCopy(IRowReader rows, byte[][] path, FileCopy files, MetadataCopy metadata, ExtractReport report)
{
    private const int PageEntries = 256;

    /// <exception cref="IOException">The target is full or has failed. Other errors are added to the report.</exception>
    public void Run(SafeFileHandle target, CancellationToken stop)
    {
        CheckPath();
        var at = Enter(null, [], InodeId.RootInode, target);
        try
        {
            while (true)
            {
                stop.ThrowIfCancellationRequested();
                var current = at;
                if (current.Entries.MoveNext())
                {
                    var (name, link) = current.Entries.Current;
                    Attempt(current, name, () => at = Copy(current, name, link));
                }
                else if (current.Parent is { } parent)
                {
                    Attempt(parent, current.Name, () => Finish(parent, current));
                    current.Handle.Dispose();
                    at = parent;
                }
                else
                {
                    return;
                }
            }
        }
        finally
        {
            for (; at.Parent is not null; at = at.Parent) at.Handle.Dispose();
        }
    }

    private void CheckPath()
    {
        var directory = InodeId.RootInode;
        for (var depth = 0; depth < path.Length; depth++)
        {
            if (FileName.Check(path[depth]) != FileStatus.Ok || !InodeRows.TryGetLink(rows, directory, path[depth], out var link))
            {
                var missing = string.Join('/', path[..(depth + 1)].Select(name => Encoding.UTF8.GetString(name)));
                throw new OperationException(ErrorCode.NotFound, $"/{missing} does not exist in this node's copy of the volume");
            }

            directory = link.Inode;
        }
    }

    private void Attempt(DirectoryCopy parent, byte[] name, Action step)
    {
        try
        {
            step();
        }
        catch (Exception error) when (error is InvalidDataException || (error is IOException local && !LocalFiles.IsFatal(local)))
        {
            report.Add(new ExtractProblem(parent.PathOf(name), error.Message));
        }
    }

    /// <summary>Returns the directory to continue in.</summary>
    private DirectoryCopy Copy(DirectoryCopy parent, byte[] name, NameLink link)
    {
        if (FileName.Check(name) != FileStatus.Ok || FileName.IsDot(name) || FileName.IsDotDot(name))
            throw new InvalidDataException("not a valid file name");

        var inode = InodeOf(link.Inode);
        if (inode.IsDirectory)
        {
            if (inode.Parent != parent.Number || link.Inode == InodeId.RootInode)
                throw new InvalidDataException("the directory belongs to another parent");

            return Enter(parent, name, link.Inode, LocalFiles.CreateDirectory(parent.Handle, name));
        }

        if (inode.Type is InodeType.File or InodeType.SymbolicLink) files.Copy(parent, name, link, inode);
        else report.NotCopied.SpecialFiles++;
        return parent;
    }

    private DirectoryCopy Enter(DirectoryCopy? parent, byte[] name, ulong number, SafeFileHandle handle) =>
        new(parent, name, number, handle) { Entries = List(number, parent is null ? 0 : parent.Depth + 1).GetEnumerator() };

    // Last, because new entries would change the times, and the mode may forbid them.
    private void Finish(DirectoryCopy parent, DirectoryCopy directory)
    {
        metadata.Apply(directory.Number, InodeOf(directory.Number), parent.Handle, directory.Name, directory.Handle);
        report.Directories++;
    }

    private Inode InodeOf(ulong number) =>
        InodeRows.TryGet(rows, number, out var inode) ? inode : throw new InvalidDataException("its inode does not exist");

    private IEnumerable<(byte[] Name, NameLink Link)> List(ulong directory, int depth)
    {
        if (depth < path.Length)
        {
            if (InodeRows.TryGetLink(rows, directory, path[depth], out var link)) yield return (path[depth], link);
            yield break;
        }

        for (var cookie = 0UL; InodeRows.ListEntries(rows, directory, PageEntries, cookie) is [.., var last] page;)
        {
            foreach (var entry in page) yield return entry;
            cookie = last.Link.Cookie + 1;
        }
    }
}
