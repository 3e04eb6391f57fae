using System.Text;
using Gateway.FileSystem;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Microsoft.Win32.SafeHandles;

namespace Gateway.Cluster.Extraction;

/// <summary>Copies files and symbolic links.</summary>
/// <remarks>
/// Each is written in the scratch directory under its inode number, and linked into place when it is finished. So a file with its own
/// name is complete, however the command ends. An inode with several names stays in the scratch directory for the later ones.
/// </remarks>
internal sealed class FileCopy(IRowReader rows, SafeFileHandle scratch, ContentCopy content, MetadataCopy metadata, ExtractReport report)
{
    /// <summary>The incomplete files that have several names.</summary>
    private readonly Dictionary<ulong, MissingContent> _incomplete = [];

    /// <summary>Null if no slice was left out.</summary>
    public Func<SliceRef, bool>? IsLeftOut { private get; init; }

    public void Copy(DirectoryCopy parent, byte[] name, NameLink link, in Inode inode)
    {
        if (IsLeftOut is not null && FileExtents.SlicesOf(rows, link.Inode, inode).Any(IsLeftOut))
        {
            report.NotCopied.LeftOutFiles++;
            return;
        }

        var draft = Encoding.ASCII.GetBytes(FormattableString.Invariant($"{link.Inode}"));
        if (inode.Links > 1 && TryPlace(draft, parent, name, link, _incomplete.GetValueOrDefault(link.Inode)))
        {
            report.HardLinks++;
            return;
        }

        var isKept = false;
        try
        {
            var missing = Write(draft, link.Inode, inode);
            if (!TryPlace(draft, parent, name, link, missing)) throw new IOException("its directory was removed from the target");

            isKept = inode.Links > 1;
            if (!inode.IsFile) report.SymbolicLinks++;
            else if (missing is null) report.Files++;
            else if (isKept) _incomplete[link.Inode] = missing;
        }
        finally
        {
            if (!isKept) LocalFiles.RemoveIfExists(scratch, draft);
        }
    }

    private MissingContent? Write(byte[] draft, ulong number, in Inode inode)
    {
        if (inode.IsFile)
        {
            using var file = LocalFiles.CreateFile(scratch, draft);
            var missing = content.Copy(number, inode.Size, file);
            metadata.Apply(number, inode, scratch, draft, file);
            return missing;
        }

        if (!rows.TryGet(RowKeys.One(RowKeys.TargetPrefix, number), out var target))
            throw new InvalidDataException("the symbolic link has no target");

        LocalFiles.CreateSymbolicLink(scratch, draft, target);
        metadata.Apply(number, inode, scratch, draft, null);
        return null;
    }

    private bool TryPlace(byte[] draft, DirectoryCopy parent, byte[] name, NameLink link, MissingContent? missing)
    {
        var saved = missing is null ? name : MarkIncomplete(parent.Number, name, link.Cookie);
        if (!LocalFiles.TryLink(scratch, draft, parent.Handle, saved)) return false;

        if (missing is not null)
            report.Add(new ExtractProblem(parent.PathOf(name), "data is missing or damaged", Encoding.UTF8.GetString(saved), missing));
        return true;
    }

    // The cookie distinguishes names that are shortened, and avoids a name that the directory has.
    private byte[] MarkIncomplete(ulong directory, byte[] name, ulong cookie)
    {
        byte[] marked = [.. name, .. ".incomplete"u8];
        if (marked.Length <= FileSystemLimits.NameBytesMax && !InodeRows.TryGetLink(rows, directory, marked, out _)) return marked;

        var suffix = Encoding.ASCII.GetBytes(FormattableString.Invariant($".{cookie}.incomplete"));
        return [.. name.Take(FileSystemLimits.NameBytesMax - suffix.Length), .. suffix];
    }
}
