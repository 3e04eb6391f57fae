using System.Text.Encodings.Web;
using System.Text.Json;
using Gateway.Administration.Api;
using Gateway.Replication.Control;

namespace Gateway.Cli;

/// <summary>Why a command failed. Scripts rely on the names of its JSON.</summary>
internal sealed record Failure(ErrorCode Code, string Detail, int ExitCode)
{
    // The default encoder would escape the quotes around each name, for HTML.
    private static readonly JsonSerializerOptions Readable = new(ApiJson.Options) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>True if a gateway refused a call or could not be reached.</summary>
    public static bool IsOfCall(Exception error) => error is StartException or OperationException;

    /// <summary>The code of the error or of its cause. As in the API, any other refusal is a conflict.</summary>
    public static ErrorCode CodeOf(Exception error) => error switch
    {
        OperationException known => known.Code,
        FileNotFoundException or DirectoryNotFoundException => ErrorCode.NotFound,
        UnauthorizedAccessException => ErrorCode.PermissionDenied,
        HttpRequestException or HttpIOException or ControlPlaneException => ErrorCode.Unavailable,
        JsonException or InvalidDataException => ErrorCode.Invalid,
        { InnerException: { } cause } => CodeOf(cause),
        _ => ErrorCode.Conflict,
    };

    public void Write(TextWriter errors, bool withJson)
    {
        errors.WriteLine($"nasgate: {PlainText.Of(Detail)}");
        if (withJson) errors.WriteLine(JsonSerializer.Serialize(this, Readable));
    }
}
