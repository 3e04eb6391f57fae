using Gateway.FileSystem.Claims;
using Gateway.FileSystem.Tables;
using Gateway.Nfs.Exports;

namespace Gateway.Administration.Operations.Claims;

/// <param name="MountPath">The path for NFS.</param>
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

/// <param name="Next">Null on the last page.</param>
/// <param name="AvailableBytes">Of the volume. Claims reserve no space.</param>
internal sealed record ClaimPage(IReadOnlyList<ClaimReport> Items, string? Next, long AvailableBytes);

/// <param name="Archive">The path of the files, if they were kept.</param>
internal sealed record ClaimRemoved(string? Archive);

internal sealed record ClaimSnapshotReport(string Name, string Claim, long SizeBytes, DateTimeOffset Made)
{
    public static ClaimSnapshotReport Of(ClaimSnapshot one) =>
        new(one.Name, one.Claim, one.SizeBytes, DateTimeOffset.FromUnixTimeSeconds(one.Stored.Second));
}
