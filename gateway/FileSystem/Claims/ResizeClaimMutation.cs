using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Quotas;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Claims;

/// <summary>Changes the limits that are not null. A claim never shrinks, so a late request cannot undo an expansion.</summary>
internal sealed class ResizeClaimMutation(VolumeContext volume, string name, long? sizeBytes, long? filesMax) : ClaimMutation(volume)
{
    protected override bool Frees => true;

    protected override OperationException? Apply(MutationContext context)
    {
        var claim = ClaimRows.Find(context, name);
        if (claim?.IsReady() != true) return ClaimErrors.NotReady(name, claim);

        var limits = LimitsOf(context, claim);
        if (sizeBytes < limits.HardBytes)
            return OperationException.Conflict($"claim '{name}' has {limits.HardBytes} bytes, and cannot shrink");

        limits = limits with { HardBytes = sizeBytes ?? limits.HardBytes, HardFiles = filesMax ?? limits.HardFiles };
        new SetQuotaMutation(AccountId.OfDirectory(claim.Directory), limits).Execute(context);
        return null;
    }
}
