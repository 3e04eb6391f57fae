namespace Gateway;

/// <summary>
/// Why an operation failed: the field <c>code</c> of an API error. Programs rely on the names, and the list is fixed for version 1 of the
/// API (docs/reference/api.md).
/// </summary>
internal enum ErrorCode
{
    /// <summary>A bug in the gateway. The log has the details.</summary>
    Internal,

    /// <summary>The request is wrong in any state: a bad name, value or format.</summary>
    Invalid,

    NotFound,
    AlreadyExists,

    /// <summary>The current state does not allow the operation, as when a volume is in use.</summary>
    Conflict,

    /// <summary>The maximum number of volumes, snapshots, users or the like is reached.</summary>
    LimitExceeded,

    /// <summary>A quota or the nodes are full.</summary>
    NoSpace,

    Unauthenticated,
    PermissionDenied,
    TooManyRequests,

    /// <summary>A temporary failure. The change may have been applied.</summary>
    Unavailable,

    /// <summary>All copies of the data are damaged.</summary>
    DataLoss,

    /// <summary>The gateway has no such operation.</summary>
    Unsupported,
}
