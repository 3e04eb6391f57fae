using Gateway.FileSystem;

namespace Gateway.Api;

/// <summary>An error of the API (RFC 9457).</summary>
/// <param name="Hint">The next step, if there is one.</param>
/// <param name="Code">Null in the response of a gateway of an earlier version.</param>
internal sealed record Problem(int Status, string Title, string Detail, string? Hint, ErrorCode? Code = null);

/// <summary>Ends a request with a <see cref="Problem"/>.</summary>
internal sealed class ApiException(int status, string detail, string? hint = null) : Exception(detail)
{
    private static readonly Dictionary<FileStatus, (int Status, string Text)> OfFiles = new()
    {
        [FileStatus.NoEntry] = (404, "does not exist"),
        [FileStatus.PathNotFound] = (404, "does not exist"),
        [FileStatus.Stale] = (404, "does not exist any more"),
        [FileStatus.AccessDenied] = (403, "is closed to you by its permissions"),
        [FileStatus.NotPermitted] = (403, "belongs to somebody else, or is on the path of a share or export"),
        [FileStatus.Exists] = (409, "exists already"),
        [FileStatus.NotEmpty] = (409, "is not empty"),
        [FileStatus.NotDirectory] = (409, "is no directory, or is not in one"),
        [FileStatus.IsDirectory] = (409, "is a directory"),
        [FileStatus.StoppedOnSymbolicLink] = (409, "leads through a symbolic link"),
        [FileStatus.CrossDevice] = (409, "is below another quota, so it can only be copied there"),
        [FileStatus.SharingViolation] = (409, "is open in a program; nasgate opens shows who has it"),
        [FileStatus.InputOutput] = (409, "is damaged on all nodes; see nasgate verify"),
        [FileStatus.NameTooLong] = (400, "has a name of more than 255 bytes"),
        [FileStatus.InvalidArgument] = (400, "cannot be used for this"),
        [FileStatus.QuotaExceeded] = (507, "does not fit into the quota"),
        [FileStatus.NoSpace] = (507, "does not fit on the nodes"),
        [FileStatus.Unavailable] = (503, "cannot be reached now; try again"),
    };

    public int Status => status;

    public string? Hint => hint;

    /// <summary>Needs to be set only where the status does not imply it.</summary>
    public ErrorCode Code { get; init; } = status switch
    {
        401 => ErrorCode.Unauthenticated,
        403 => ErrorCode.PermissionDenied,
        404 => ErrorCode.NotFound,
        409 => ErrorCode.Conflict,
        429 => ErrorCode.TooManyRequests,
        < 500 => ErrorCode.Invalid,
        502 or 503 => ErrorCode.Unavailable,
        507 => ErrorCode.NoSpace,
        _ => ErrorCode.Internal,
    };

    public static ApiException Invalid(string detail) => new(400, detail);

    public static ApiException Missing(string what, string name) => new(404, $"there is no {what} '{name}'");

    /// <summary>Throws if there is a reason for a refusal.</summary>
    public static void Require(string? problem)
    {
        if (problem is not null) throw new ApiException(409, problem);
    }

    /// <summary>Throws unless an operation on a path has succeeded.</summary>
    public static void Require(FileStatus outcome, string path)
    {
        if (outcome == FileStatus.Ok) return;

        var (code, text) = OfFiles.GetValueOrDefault(outcome, (409, $"was refused ({outcome})"));
        throw new ApiException(code, $"{path} {text}");
    }
}
