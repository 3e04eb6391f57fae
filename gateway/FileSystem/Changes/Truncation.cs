using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>Sets the size of a file inside a mutation.</summary>
internal static class Truncation
{
    /// <summary>
    /// Truncates or extends. Extents beyond the limit of one mutation are freed in the background, and the file must not grow until then.
    /// The caller writes the inode, and ensures that no truncation of a growing file is in progress.
    /// </summary>
    public static void SetSize(MutationContext context, ulong number, ref Inode inode, long size)
    {
        var old = inode.Size;
        inode.Size = size;
        inode.DataVersion++;
        if (size >= old || (inode.Flags & InodeFlags.Cutting) != 0) return;

        var budget = ReclaimMutation.ExtentsAtOnceMax;
        if (ExtentRows.Clear(context, number, ref inode, size, long.MaxValue, ref budget, []) == long.MaxValue)
            return;

        inode.Flags |= InodeFlags.Cutting;
        ReclaimMutation.Mark(context, number);
    }
}
