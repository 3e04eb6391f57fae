using System.Globalization;
using System.Text.Json;
using Gateway.Administration.Api.Access;
using Gateway.Administration.Api.Transport;
using Gateway.Administration.Operations;
using Gateway.Cluster.Records;
using Gateway.FileSystem.Trees;
using Gateway.Hosting;
using Gateway.Settings;
using Microsoft.AspNetCore.Http;

namespace Gateway.Administration.Api;

/// <summary>One request, as its handler sees it.</summary>
internal sealed class ApiCall(HttpContext http, ApiIdentity identity, ApiParts api)
{
    public HttpContext Http => http;

    public ApiIdentity Identity => identity;

    public ApiParts Api => api;

    public GatewayParts Gateway => api.Gateway;

    public GatewayOperations Operations => api.Operations;

    public CancellationToken Aborted => http.RequestAborted;

    public DateTimeOffset Now => Gateway.Time.GetUtcNow();

    /// <summary>For the audit record: the object of the request, if it is named only in the body.</summary>
    public string? Subject { get; set; }

    /// <summary>The text by which the client will look for the job of this request; null for none.</summary>
    public string? JobTag => http.Request.Headers[Route.JobTagHeader].ToString() switch
    {
        "" => null,
        { Length: >= 16 and <= 64 } tag => tag,
        _ => throw ApiException.Invalid($"{Route.JobTagHeader} must have 16 to 64 characters"),
    };

    /// <summary>The path below the prefix, and the query, both escaped.</summary>
    public string Target => http.Request.Path.ToUriComponent()[Route.Prefix.Length..] + http.Request.QueryString;

    /// <summary>The gateway that serves the volume of the path; null if none is known.</summary>
    public string? Owner => Gateway.Volumes.Find(this["volume"]) is { Owned: null } lifecycle ? lifecycle.Status.Owner : null;

    /// <summary>The files of the volume of the path.</summary>
    public FileTree Tree => Gateway.Server.Find(this["volume"]) ?? throw (Gateway.Volumes.Find(this["volume"]) is null
        ? ApiException.MissingVolume(this["volume"])
        : new ApiException(503, $"no gateway serves the volume {this["volume"]} now", "nasgate status shows what it is waiting for"));

    /// <summary>The name of the volume in the path. Fails like <see cref="Tree"/> unless this gateway serves it.</summary>
    public string RequireServedVolume()
    {
        _ = Tree;
        return this["volume"];
    }

    /// <summary>A part of the path or of the query; empty if it is missing.</summary>
    public string this[string name] => http.Request.RouteValues[name] as string ?? http.Request.Query[name].LastOrDefault() ?? "";

    public T Read<T>(string name, T otherwise)
        where T : IParsable<T> =>
        this[name].Length == 0 ? otherwise
        : T.TryParse(this[name], CultureInfo.InvariantCulture, out var value) ? value
        : throw ApiException.Invalid($"'{this[name]}' is not a valid value for {name}");

    /// <summary>A time in RFC 3339, or as commands take it. One without a zone is in UTC.</summary>
    public DateTimeOffset ReadTime(string name, DateTimeOffset otherwise) =>
        this[name].Length == 0 ? otherwise
        : DateTimeOffset.TryParse(this[name], CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time
        : PointInTimeText.TryParseUtc(this[name], Gateway.Time, out var second) ? DateTimeOffset.FromUnixTimeSeconds(second)
        : throw ApiException.Invalid($"'{this[name]}' is not a valid time for {name}: use 2026-12-18T14:05:00Z, or 2h for two hours ago");

    public int ReadLimit(int usual, int max) =>
        Read("limit", usual) is > 0 and var limit && limit <= max
            ? limit
            : throw ApiException.Invalid($"the limit must be from 1 to {max}");

    public async Task<T> ReadAsync<T>()
    {
        // A form on another site cannot send this type.
        if (!http.Request.HasJsonContentType()) throw new ApiException(415, "the request must have Content-Type: application/json");

        try
        {
            return await JsonSerializer.DeserializeAsync<T>(http.Request.Body, ApiJson.Strict, Aborted)
                ?? throw ApiException.Invalid("the request is null");
        }
        catch (JsonException error)
        {
            throw ApiException.Invalid(JsonMistake.Describe(error, ApiJson.Strict.GetTypeInfo<T>()));
        }
    }

    public Task WriteAsync<T>(T answer) => http.Response.WriteAsJsonAsync(answer, ApiJson.Options, Aborted);

    /// <inheritdoc cref="AdministrationStore.ChangeAsync"/>
    public Task ChangeAsync(Func<AdministrationRecord, AdministrationRecord> change) => Gateway.Administration.ChangeAsync(change, Aborted);

    /// <summary>Merges this gateway's items with those that the other gateways return for the same request.</summary>
    public Task<Gathered<T>> GatherAsync<T>(IEnumerable<T> own) => api.Peers.GatherAsync(this, Target, own);
}
