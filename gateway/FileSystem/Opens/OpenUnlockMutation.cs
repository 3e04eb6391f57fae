using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Opens;

/// <summary>
/// Releases locks of a persistent open in order, and stops at the first that is not held; the earlier ones stay released
/// (MS-SMB2 3.3.5.14.1). The number of the request is recorded when all were released.
/// </summary>
internal sealed class OpenUnlockMutation(Open owner, ulong open, IReadOnlyList<OpenLock> given, LockNumber number) : Mutation
{
    public override bool FreesSpace => true;

    public FileStatus Status { get; private set; } = FileStatus.Unavailable;

    public override void Execute(MutationContext context)
    {
        lock (owner.Content.Sync)
        {
            foreach (var one in given)
            {
                if (!owner.Content.Locks.Remove(owner, one.Offset, one.Length, out var removed))
                {
                    Status = FileStatus.RangeNotLocked;
                    return;
                }

                OpenRows.DeleteLock(context, open, removed.Id);
            }
        }

        Status = FileStatus.Ok;
        if (owner.Locks.Sequences.After(number) is { } sequences) OpenRows.PutSequences(context, open, sequences);
    }
}
