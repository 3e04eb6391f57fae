using Grpc.Core;

namespace Gateway.Csi;

/// <summary>The errors with which calls are refused.</summary>
internal static class CsiErrors
{
    public static RpcException Of(StatusCode code, string message) => new(new Status(code, message));

    public static RpcException Invalid(string message) => Of(StatusCode.InvalidArgument, message);

    /// <exception cref="RpcException">INVALID_ARGUMENT: the value is empty.</exception>
    public static string Required(string value, string field) => value.Length > 0 ? value : throw Invalid($"{field} is required");
}
