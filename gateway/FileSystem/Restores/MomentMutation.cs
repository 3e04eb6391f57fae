using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Restores;

/// <summary>
/// Changes nothing, but creates a moment for this second. For up to five seconds after a small step back of the clock, the last moment is
/// later than now and no time shows it. An undo would lose what was written in it.
/// </summary>
internal sealed class MomentMutation : Mutation
{
    public override void Execute(MutationContext context)
    {
        if (InodeRows.TryGet(context, InodeId.RootInode, out var root)) InodeRows.Put(context, InodeId.RootInode, root);
    }
}
