using Grpc.Core;

namespace Gateway.Kubernetes.Csi;

/// <summary>The errors with which calls are refused.</summary>
internal static class CsiErrors
{
    public static RpcException Of(StatusCode code, string message) => new(new Status(code, message));

    /// <remarks>
    /// Unauthenticated may be a gateway that died during the TLS handshake, and Unsupported one that is about to be upgraded. Neither says
    /// anything about an earlier attempt, so Kubernetes must keep asking.
    /// </remarks>
    public static RpcException Of(OperationException error) => Of(
        error.Code switch
        {
            ErrorCode.Invalid => StatusCode.InvalidArgument,
            ErrorCode.NotFound => StatusCode.NotFound,
            ErrorCode.AlreadyExists => StatusCode.AlreadyExists,
            ErrorCode.Conflict => StatusCode.FailedPrecondition,
            ErrorCode.LimitExceeded or ErrorCode.NoSpace => StatusCode.ResourceExhausted,
            ErrorCode.TooManyRequests => StatusCode.Aborted,
            ErrorCode.Unavailable or ErrorCode.Unauthenticated or ErrorCode.Unsupported => StatusCode.Unavailable,
            _ => StatusCode.Internal,
        },
        error.Code == ErrorCode.Unauthenticated ? $"if this lasts, restart the pod for new credentials: {error.Message}" : error.Message);

    public static RpcException Invalid(string message) => Of(StatusCode.InvalidArgument, message);

    /// <exception cref="RpcException">INVALID_ARGUMENT: the value is empty.</exception>
    public static string Required(string value, string field) => value.Length > 0 ? value : throw Invalid($"{field} is required");
}
