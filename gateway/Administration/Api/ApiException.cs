using System.Text.Json.Serialization;
using Gateway.Administration.Operations;
using Gateway.FileSystem;

namespace Gateway.Administration.Api;

/// <summary>An error of the API (RFC 9457).</summary>
/// <param name="Status">The HTTP status.</param>
/// <param name="Title">The name of that status.</param>
/// <param name="Detail">What went wrong.</param>
/// <param name="Hint">The next step, if there is one.</param>
/// <param name="Code">
/// The kind of error. Programs should test it instead of the status. Gateways of earlier versions do not send it.
/// </param>
internal sealed record Problem(int Status, string Title, string Detail, string? Hint, ErrorCode? Code = null)
{
    /// <summary>"otp": log in again with a one-time code. "enrolment": set up a second factor first. Absent otherwise.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LogonStep? Needs { get; init; }
}

/// <summary>What a user whose password was right must do next.</summary>
internal enum LogonStep
{
    /// <summary>Log in again, with a one-time code.</summary>
    Otp,

    /// <summary>Set up a second factor.</summary>
    Enrolment,
}

/// <summary>Ends a request with a <see cref="Problem"/>.</summary>
internal sealed class ApiException(int status, string detail, string? hint = null) : Exception(detail)
{
    public int Status => status;

    public string? Hint => hint;

    public LogonStep? Needs { get; init; }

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

    /// <summary>A volume that this gateway has not opened. Only the control plane knows whether it exists.</summary>
    public string? UnknownVolume { get; private init; }

    public static ApiException MissingVolume(string name) => new(404, OperationException.NotFound("volume", name).Message)
    {
        UnknownVolume = name,
    };

    public static ApiException Invalid(string detail) => new(400, detail);

    public static ApiException Missing(string kind, string name) => Of(OperationException.NotFound(kind, name));

    /// <param name="status">Null for the usual status of the error's code.</param>
    public static ApiException Of(OperationException error, int? status = null) =>
        new(status ?? StatusOf(error.Code), error.Message, error.Hint) { Code = error.Code };

    /// <summary>Throws unless an operation on a path has succeeded.</summary>
    public static void Require(FileStatus outcome, string path)
    {
        if (outcome != FileStatus.Ok) throw Of(FileErrors.Of(outcome, path));
    }

    private static int StatusOf(ErrorCode code) => code switch
    {
        ErrorCode.Invalid => 400,
        ErrorCode.Unauthenticated => 401,
        ErrorCode.PermissionDenied => 403,
        ErrorCode.NotFound or ErrorCode.Unsupported => 404,
        ErrorCode.TooManyRequests => 429,
        ErrorCode.Internal => 500,
        ErrorCode.Unavailable => 503,
        ErrorCode.NoSpace => 507,
        _ => 409,
    };
}
