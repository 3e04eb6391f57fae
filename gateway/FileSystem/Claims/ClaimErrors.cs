using Gateway.FileSystem.Tables;

namespace Gateway.FileSystem.Claims;

/// <summary>The errors that several operations on claims share.</summary>
internal static class ClaimErrors
{
    public static OperationException Busy(string reason) => new(ErrorCode.TooManyRequests, reason, "try again later");

    public static OperationException NoSpace() => new(ErrorCode.NoSpace, "no space left on the nodes");

    /// <summary>For a claim that is not ready.</summary>
    public static OperationException NotReady(string name, Claim? claim) => claim switch
    {
        null => OperationException.NotFound("claim", name),
        { Stage: ClaimStage.Done, Failure: { } failure } => new(failure.Code, $"claim '{name}' could not be created: {failure.Message}"),
        _ => Busy($"claim '{name}' is still being created"),
    };

    public static OperationException InUse(string source, Claim copy) =>
        OperationException.Conflict($"'{source}' is being copied into claim '{copy.Name}'", "try again later");

    public static void Require(FileStatus status)
    {
        if (status == FileStatus.Ok) return;

        throw status switch
        {
            FileStatus.Unavailable => new OperationException(ErrorCode.Unavailable, "the volume is temporarily unavailable", "try again"),
            FileStatus.NoSpace => NoSpace(),
            FileStatus.Stale => new OperationException(ErrorCode.NotFound, "the source no longer exists"),
            _ => OperationException.Conflict($"the volume refused the change ({status})"),
        };
    }
}
