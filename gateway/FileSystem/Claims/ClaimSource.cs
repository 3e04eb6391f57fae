using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Claims;

/// <summary>Decides whether a new claim can be copied from its source.</summary>
internal static class ClaimSource
{
    public const int CopiesMax = 100;

    /// <summary>Null if it can, or if it has no source.</summary>
    public static OperationException? Check(MutationContext context, ClaimTerms terms, QuotaLimits limits)
    {
        long size;
        if (terms.FromClaim is { } claim)
        {
            var source = ClaimRows.Find(context, claim);
            if (source?.IsReady() != true) return ClaimErrors.NotReady(claim, source);
            size = AccountRows.Get(context, AccountId.OfDirectory(source.Directory)).Bytes.Hard;
        }
        else
        {
            if (terms.FromSnapshot is not { } snapshot) return null;
            if (ClaimSnapshot.Find(context, snapshot) is not { } source) return OperationException.NotFound("claim snapshot", snapshot);
            size = source.SizeBytes;
        }

        if (limits.HardBytes < size) return OperationException.Invalid($"the size must be at least that of the source, {size} bytes");
        return ClaimRows.ListCopies(context).Count < CopiesMax ? null : ClaimErrors.Busy($"{CopiesMax} claims are waiting to be copied");
    }
}
