using Gateway.FileSystem.Claims;
using Gateway.FileSystem.Tables;
using Gateway.Nfs.Exports;

namespace Gateway.Administration.Operations.Claims;

/// <param name="Name">The name of the claim.</param>
/// <param name="State">Only a ready claim can be mounted. Repeating the creation of a failed one reports the reason and removes it.</param>
/// <param name="Settings">What it was created with, and its current limits.</param>
/// <param name="UsedBytes">The sum of the sizes of its files.</param>
/// <param name="UsedFiles">The number of its files and directories, including its own directory.</param>
/// <param name="MountPath">The path that machines mount over NFS.</param>
internal sealed record ClaimReport(string Name, ClaimState State, ClaimSettings Settings, long UsedBytes, long UsedFiles, string MountPath)
{
    public static ClaimReport Of(string volume, Claim claim, Account account) => new(
        claim.Name, claim.IsReady() ? ClaimState.Ready : claim.Stage == ClaimStage.Done ? ClaimState.Failed : ClaimState.Copying,
        ClaimSettings.Of(claim.Terms, account.Limits), long.CreateSaturating(account.Bytes.Used), (long)account.Files.Used,
        ClaimExports.PathOf(volume, claim.Name));
}

internal enum ClaimState
{
    Ready,
    Copying,
    Failed,
}

/// <param name="Items">The claims.</param>
/// <param name="Next">The <c>cursor</c> of the next page; null on the last one.</param>
/// <param name="AvailableBytes">The free space of the volume. Claims reserve none.</param>
internal sealed record ClaimPage(IReadOnlyList<ClaimReport> Items, string? Next, long AvailableBytes);

/// <param name="Archive">The path of the files in the volume; null if they were deleted.</param>
internal sealed record ClaimRemoved(string? Archive);

/// <param name="Name">The name of the snapshot.</param>
/// <param name="Claim">The claim, which may have been removed since.</param>
/// <param name="SizeBytes">The size of the claim then. A copy needs at least this size.</param>
/// <param name="Made">When it was taken.</param>
internal sealed record ClaimSnapshotReport(string Name, string Claim, long SizeBytes, DateTimeOffset Made)
{
    public static ClaimSnapshotReport Of(ClaimSnapshot one) =>
        new(one.Name, one.Claim, one.SizeBytes, DateTimeOffset.FromUnixTimeSeconds(one.Stored.Second));
}
