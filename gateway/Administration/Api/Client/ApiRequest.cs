using System.Globalization;
using System.Net.Http.Json;

namespace Gateway.Administration.Api.Client;

/// <summary>Builds the requests of an <see cref="ApiClient"/>.</summary>
internal static class ApiRequest
{
    public static HttpRequestMessage Create(string address, string? token, FormattableString operation, object? body)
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
}
