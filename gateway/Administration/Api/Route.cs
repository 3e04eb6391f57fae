using Gateway.Identity.Users;
using Gateway.Replication.Control;

namespace Gateway.Administration.Api;

/// <summary>One operation of the API. The server and the OpenAPI document are both built from these.</summary>
/// <param name="Form">The method, the path below <c>/api/v1</c> and the names of the query: <c>GET users/{name}?a&amp;b</c>.</param>
/// <param name="Role">The lowest role that may call it.</param>
/// <param name="Command">The command that calls it; empty if only the console needs it.</param>
internal sealed record Route(string Form, Role Role, string Command, string Summary)
{
    public const string Prefix = "/api/v1/";

    /// <summary>A header, because an earlier version refuses parameters and fields that it does not know.</summary>
    public const string JobTagHeader = "Nasgate-Job-Tag";

    public string Method { get; } = Form.Split(' ')[0];

    public string Path { get; } = Form.Split(' ', '?')[1];

    public IReadOnlyList<string> Query { get; } = Form.Split('?', '&')[1..];

    /// <summary>The type of the request's JSON, or <see cref="Stream"/> for content. Null for no body.</summary>
    public Type? Body { get; init; }

    /// <inheritdoc cref="Body"/>
    public Type? Answer { get; init; }

    /// <summary>The limit for a JSON body; null for the usual one.</summary>
    public int? BodyBytesMax { get; init; }

    /// <summary>Returns the gateway that must handle the request; null for this one.</summary>
    public Func<ApiCall, string?> Place { get; init; } = _ => null;

    /// <summary>The hint for the error if that gateway does not respond.</summary>
    public string HintIfUnreachable { get; init; } = "try again; if it has failed, another gateway will take over";

    /// <summary>True for uploads and downloads.</summary>
    public bool IsTransfer => Body == typeof(Stream) || Query.Contains("ticket");

    /// <summary>False for operations that change nothing, or that write their own audit record.</summary>
    public bool IsAudited { get; init; } = !Form.StartsWith("GET", StringComparison.Ordinal);

    /// <summary>The token of the CSI driver allows it.</summary>
    public bool AdmitsDriver { get; private init; }

    public Func<ApiCall, Task> Run { get; private init; } = _ => throw new InvalidOperationException($"{Form} has no handler.");

    public Route AtOwner() => this with { Place = call => call.Owner };

    public Route ForDriver() => this with { AdmitsDriver = true };

    public Route Unaudited() => this with { IsAudited = false };

    /// <summary>
    /// For routes that were released with the status 409 for every failed operation, where only the code tells errors apart. New routes
    /// must not use this. Call it after the handler is set.
    /// </summary>
    public Route FailsWith409() => Does(async call =>
    {
        try
        {
            await Run(call);
        }
        catch (OperationException error) when (error.Code != ErrorCode.PermissionDenied)
        {
            throw ApiException.Of(error, 409);
        }
        catch (ControlPlaneException error)
        {
            throw new ApiException(409, error.Message) { Code = ErrorCode.Unavailable };
        }
    });

    public Route Does(Func<ApiCall, Task> run) => this with { Run = run };

    public Route Does<TBody>(Func<ApiCall, TBody, Task> run) =>
        Does(async call => await run(call, await call.ReadAsync<TBody>())) with { Body = typeof(TBody) };

    public Route Shows<TAnswer>(Func<ApiCall, TAnswer> find) => Answers(call => Task.FromResult(find(call)));

    public Route Answers<TAnswer>(Func<ApiCall, Task<TAnswer>> run) =>
        Does(async call => await call.WriteAsync(await run(call))) with { Answer = typeof(TAnswer) };

    public Route Answers<TBody, TAnswer>(Func<ApiCall, TBody, Task<TAnswer>> run) =>
        Answers(async call => await run(call, await call.ReadAsync<TBody>())) with { Body = typeof(TBody) };
}
