using System.Text;
using Gateway.FileSystem;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Microsoft.Win32.SafeHandles;

namespace Gateway.Cluster.Extraction;

/// <summary>Walks the directories of a volume and copies their entries.</summary>
/// <param name="path">The names that lead to the only subtree to copy; empty for the whole volume.</param>
internal sealed class TreeCopy(IRowReader rows, byte[][] path, FileCopy files, MetadataCopy metadata, ExtractReport report)
{
    /// <summary>One entry at a time, so that only the directories above it are open.</summary>
    private readonly TreeWalk<DirectoryCopy> _walk = new(pageEntries: 1);

    /// <exception cref="IOException">The target is full or has failed. Other errors are added to the report.</exception>
    public void Run(SafeFileHandle target, CancellationToken stop)
    {
        CheckPath();
        var at = Enter(null, [], InodeId.RootInode, target);
        try
        {
            while (_walk.Next(rows) is var (current, entries))
            {
                stop.ThrowIfCancellationRequested();
                if (entries is [var (name, link)])
                {
                    if (current.Depth >= path.Length || name.SequenceEqual(path[current.Depth]))
                        Attempt(current, name, () => at = Copy(current, name, link));
                }
                else if (current.Parent is { } parent)
                {
                    Attempt(parent, current.Name, () => Finish(parent, current));
                    current.Handle.Dispose();
                    at = parent;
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
                throw new OperationException(ErrorCode.NotFound, $"/{missing} does not exist in this copy of the volume");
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

    private DirectoryCopy Enter(DirectoryCopy? parent, byte[] name, ulong number, SafeFileHandle handle)
    {
        var directory = new DirectoryCopy(parent, name, number, handle);
        _walk.Enter(number, directory);
        return directory;
    }

    // Last, because new entries would change the times, and the mode may forbid them.
    private void Finish(DirectoryCopy parent, DirectoryCopy directory)
    {
        metadata.Apply(directory.Number, InodeOf(directory.Number), parent.Handle, directory.Name, directory.Handle);
        report.Directories++;
    }

    private Inode InodeOf(ulong number) =>
        InodeRows.TryGet(rows, number, out var inode) ? inode : throw new InvalidDataException("its inode does not exist");
}
