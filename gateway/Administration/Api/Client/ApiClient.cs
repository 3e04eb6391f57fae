using System.Globalization;
using System.Text.Json;

namespace Gateway.Administration.Api.Client;

/// <summary>Calls the API. An operation is written as <c>$"DELETE users/{name}"</c>, and the values in it are escaped.</summary>
/// <param name="place">Where the gateway is, for messages.</param>
/// <param name="distrust">Ends the message about a failed TLS handshake.</param>
internal sealed class ApiClient(HttpClient http, string address, Func<string?> token, string place, string distrust) : IDisposable
{
    /// <summary>Is sent with each request while it is set.</summary>
    public string? JobTag { get; set; }

    /// <summary>True if a call has failed because nothing listens there.</summary>
    public static bool IsAbsence(StartException error) =>
        error.InnerException is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError };

    /// <inheritdoc cref="OpenAsync"/>
    public async Task<T> AskAsync<T>(FormattableString operation, object? body, CancellationToken stop)
    {
        // In a new process, reflection takes as long as the TLS handshake, so they run side by side.
        ApiJson.Options.MakeReadOnly();
        var prepared = Task.Run(() => ApiJson.Options.GetTypeInfo<T>(), stop);
        using var response = await OpenAsync(operation, body, stop);
        await prepared;
        return await ReadAsync<T>(response, stop);
    }

    /// <inheritdoc cref="OpenAsync"/>
    public async Task SendAsync(FormattableString operation, object? body, CancellationToken stop) =>
        (await OpenAsync(operation, body, stop)).Dispose();

    /// <param name="body">A stream is sent as it is, and anything else as JSON.</param>
    /// <exception cref="StartException">The gateway is unreachable.</exception>
    /// <exception cref="OperationException">The gateway refused the call, or its key is not trusted.</exception>
    public async Task<HttpResponseMessage> OpenAsync(FormattableString operation, object? body, CancellationToken stop)
    {
        using var request = CreateRequest(address, token(), operation, body);
        if (JobTag is not null) request.Headers.Add(Route.JobTagHeader, JobTag);
        try
        {
            var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, stop);
            if (response.IsSuccessStatusCode) return response;

            using (response)
            {
                var (detail, hint, name, needs) = await ReadAsync<Refusal>(response, stop);
                var message = PlainText.Of(hint is null ? $"{detail}" : $"{detail}; {hint}");
                throw needs == ApiJson.NameOf(LogonStep.Otp)
                    ? new CodeNeededException(message)
                    : new OperationException(CodeOf(name, hint, response), message);
            }
        }
        catch (HttpRequestException error)
        {
            throw error.HttpRequestError == HttpRequestError.SecureConnectionError
                ? new OperationException(ErrorCode.Unauthenticated, $"the server {place} {distrust}")
                : new StartException($"no gateway answers {place}", error);
        }
    }

    public void Dispose() => http.Dispose();

    // An older gateway sends no code, and a newer one may send a code that this version does not know. Version 0.2 marks an unknown
    // operation only by its hint.
    private static ErrorCode CodeOf(string? name, string? hint, HttpResponseMessage response)
    {
        if (Enum.TryParse<ErrorCode>(name, ignoreCase: true, out var code)) return code;
        var status = (int)response.StatusCode;
        return status is 404 or 405 && hint == "see /api/v1/openapi.json" ? ErrorCode.Unsupported : new ApiException(status, "").Code;
    }

    private async Task<T> ReadAsync<T>(HttpResponseMessage response, CancellationToken stop)
    {
        try
        {
            return await response.Content.ReadFromJsonAsync<T>(ApiJson.Options, stop) ?? throw new JsonException();
        }
        catch (JsonException)
        {
            throw new OperationException(ErrorCode.Unavailable, $"the server {place} is not a gateway");
        }
    }

    private static HttpRequestMessage CreateRequest(string address, string? token, FormattableString operation, object? body)
    {
        object[] values =
            [.. operation.GetArguments().Select(value => Uri.EscapeDataString(Convert.ToString(value, CultureInfo.InvariantCulture)!))];
        var words = string.Format(CultureInfo.InvariantCulture, operation.Format, values).Split(' ');

        // Such a name would select another operation: deleting the snapshot ".." would delete its volume.
        if (words[1].Split('?')[0].Split('/').FirstOrDefault(name => name is "" or "." or "..") is { } wrong)
            throw OperationException.Invalid($"'{wrong}' is not a valid name");

        return new HttpRequestMessage(HttpMethod.Parse(words[0]), address + Route.Prefix + words[1])
        {
            Headers = { Authorization = token is null ? null : new("Bearer", token), ExpectContinue = body is Stream },
            Content = body switch
            {
                null => null,
                Stream content => new StreamContent(content),
                _ => JsonContent.Create(body, body.GetType(), options: ApiJson.Options),
            },
        };
    }

    /// <summary>The fields of a <see cref="Problem"/> that commands use.</summary>
    private sealed record Refusal(string? Detail, string? Hint, string? Code, string? Needs);
}
