using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Opens;

/// <summary>
/// Releases locks of an open with rows in order, and stops at the first that is not held; the earlier ones stay released
/// (MS-SMB2 3.3.5.14.1). The number of the request is recorded when all were released.
/// </summary>
internal sealed class OpenUnlockMutation(Open owner, IReadOnlyList<OpenLock> given, LockNumber number) : Mutation
{
    public override bool FreesSpace => true;

    public FileStatus Status { get; private set; } = FileStatus.Unavailable;

    public override void Execute(MutationContext context)
    {
        lock (owner.Content.Sync)
        {
            // A saved open may have lost its rows since the request arrived.
            var id = owner.Persistence?.Grant.Id;
            foreach (var one in given)
            {
                if (!owner.Content.Locks.Remove(owner, one.Offset, one.Length, out var removed))
                {
                    Status = FileStatus.RangeNotLocked;
                    return;
                }

                if (id is not null) OpenRows.DeleteLock(context, id.Value, removed.Id);
            }

            Status = FileStatus.Ok;
            if (id is not null && owner.Locks.Sequences.After(number) is { } sequences) OpenRows.PutSequences(context, id.Value, sequences);
        }
    }
}
