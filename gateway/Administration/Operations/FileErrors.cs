using Gateway.FileSystem;

namespace Gateway.Administration.Operations;

/// <summary>Turns the statuses of the file system into errors of operations.</summary>
internal static class FileErrors
{
    private static readonly Dictionary<FileStatus, (ErrorCode Code, string Text)> Known = new()
    {
        [FileStatus.NoEntry] = (ErrorCode.NotFound, " does not exist"),
        [FileStatus.PathNotFound] = (ErrorCode.NotFound, " does not exist"),
        [FileStatus.Stale] = (ErrorCode.NotFound, " no longer exists"),
        [FileStatus.AccessDenied] = (ErrorCode.PermissionDenied, ": permission denied"),
        [FileStatus.NotPermitted] = (ErrorCode.PermissionDenied, " belongs to another user, or is on the path of a share or export"),
        [FileStatus.Exists] = (ErrorCode.AlreadyExists, " already exists"),
        [FileStatus.NotEmpty] = (ErrorCode.Conflict, " is not empty"),
        [FileStatus.NotDirectory] = (ErrorCode.Conflict, " or its parent is not a directory"),
        [FileStatus.IsDirectory] = (ErrorCode.Conflict, " is a directory"),
        [FileStatus.StoppedOnSymbolicLink] = (ErrorCode.Conflict, " leads through a symbolic link"),
        [FileStatus.CrossDevice] =
            (ErrorCode.Conflict, " is below another quota, or has hard links in its share, so it can only be copied there"),
        [FileStatus.SharingViolation] = (ErrorCode.Conflict, " is in use; nasgate opens shows by whom"),
        [FileStatus.InputOutput] = (ErrorCode.DataLoss, " is damaged on all nodes; see nasgate verify"),
        [FileStatus.VersionDropped] = (ErrorCode.NotFound, ": this version was dropped from the history, because space was short"),
        [FileStatus.NameTooLong] = (ErrorCode.Invalid, " has a name of more than 255 bytes"),
        [FileStatus.InvalidArgument] = (ErrorCode.Invalid, " is not valid for this operation"),
        [FileStatus.QuotaExceeded] = (ErrorCode.NoSpace, ": quota exceeded"),
        [FileStatus.NoSpace] = (ErrorCode.NoSpace, ": no space left on the nodes"),
        [FileStatus.Unavailable] = (ErrorCode.Unavailable, " is temporarily unavailable; try again"),
    };

    public static OperationException Of(FileStatus status, string path)
    {
        var (code, text) = Known.GetValueOrDefault(status, (ErrorCode.Conflict, $" was refused ({status})"));
        return new OperationException(code, path + text);
    }

    public static ErrorCode CodeOf(FileStatus status) => Known.TryGetValue(status, out var known) ? known.Code : ErrorCode.Conflict;

    /// <summary>Throws unless an operation on a path has succeeded.</summary>
    public static void Require(FileStatus status, string path)
    {
        if (status != FileStatus.Ok) throw Of(status, path);
    }
}
