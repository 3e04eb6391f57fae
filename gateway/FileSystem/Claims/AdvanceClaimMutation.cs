using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Claims;

/// <summary>Stores the next stage of a copy. It does nothing if an attempt whose outcome was unknown has stored one meanwhile.</summary>
internal sealed class AdvanceClaimMutation(VolumeContext volume, Claim before, Claim after) : ClaimMutation(volume)
{
    protected override bool Frees => true;

    protected override OperationException? Apply(MutationContext context)
    {
        if (ClaimRows.Find(context, before.Name) == before) ClaimRows.Put(context, after);
        return null;
    }
}
