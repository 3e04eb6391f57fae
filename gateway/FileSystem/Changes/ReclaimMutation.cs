using Gateway.FileSystem.Authors;
using Gateway.FileSystem.Locks;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>
/// Frees a bounded part of what a removed or truncated file left behind: extents, then locks. An <c>X</c> row lists the file until all is
/// freed, so that the work continues after a restart.
/// </summary>
internal sealed class ReclaimMutation(ChangeAuthors authors, ulong number) : ContentMutation(authors, default)
{
    /// <summary>A remove or truncate of up to this many extents frees them at once.</summary>
    public const int ExtentsAtOnceMax = 256;

    private readonly List<Extent> _scratch = [];

    public override bool FreesSpace => true;

    /// <summary>True when nothing of the file is left to free.</summary>
    public bool Done { get; private set; }

    public static void Mark(MutationContext context, ulong number)
    {
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        context.Put(RowKeys.One(key, RowKeys.ReclaimPrefix, number), [1]);
    }

    protected override void Run(MutationContext context)
    {
        var lives = InodeRows.TryGet(context, number, out var inode);
        var from = lives ? inode.Size : 0;
        if (!lives) inode = new Inode { Used = long.MaxValue, InlineBytes = ulong.MaxValue };
        var budget = ExtentRows.ExtentsPerMutationMax;
        Done = ExtentRows.Clear(context, number, ref inode, from, long.MaxValue, ref budget, _scratch) == long.MaxValue;

        if (lives)
        {
            if (Done) inode.Flags &= ~InodeFlags.Cutting;
            InodeRows.Put(context, number, inode);
        }
        else if (Done)
        {
            Done = LockRows.RemoveSome(context, number);
        }

        if (!Done) return;

        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        context.Delete(RowKeys.One(key, RowKeys.ReclaimPrefix, number));
        if (!lives) ExclusionRows.Forget(context, number);
    }
}
