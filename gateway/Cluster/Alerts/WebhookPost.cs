using System.Text;
using System.Text.Json.Nodes;

namespace Gateway.Cluster.Alerts;

/// <summary>Posts JSON to a webhook.</summary>
internal static class WebhookPost
{
    private const int ReadBytesMax = 4096;
    private const int ShownLettersMax = 300;

    /// <summary>Shorter parts of a URL are treated as ordinary words, not as secrets.</summary>
    private const int SecretLettersMin = 6;

    /// <param name="url">A name and password in it are sent by basic authentication (RFC 7617).</param>
    /// <exception cref="IOException">The server returned an error. The message includes the start of its response.</exception>
    public static async Task SendAsync(Uri url, JsonObject body, CancellationToken cancellation)
    {
        using var client = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false });
        using var request = new HttpRequestMessage(HttpMethod.Post, url);
        request.Content = new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json");
        request.Headers.UserAgent.Add(new("Nasgate", null));
        if (url.UserInfo.Length > 0) request.Headers.Authorization = new("Basic", CredentialsOf(url));
        using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellation);
        if (response.IsSuccessStatusCode) return;

        var answer = new byte[ReadBytesMax];
        await using var stream = await response.Content.ReadAsStreamAsync(cancellation);
        var count = await stream.ReadAtLeastAsync(answer, answer.Length, throwOnEndOfStream: false, cancellation);
        var words = WithoutSecrets(Encoding.UTF8.GetString(answer, 0, count), url)
            .Split(default(char[]), StringSplitOptions.RemoveEmptyEntries);
        var text = PlainText.Of(string.Concat(string.Join(' ', words).EnumerateRunes().Take(ShownLettersMax)));
        throw new IOException($"{url.Host} returned HTTP {(int)response.StatusCode}{(text.Length > 0 ? $": {text}" : "")}");
    }

    private static string CredentialsOf(Uri url) => Convert.ToBase64String(
        Encoding.UTF8.GetBytes(Uri.UnescapeDataString(url.UserInfo.Contains(':') ? url.UserInfo : url.UserInfo + ":")));

    // Servers repeat the URL in their errors, and viewers read these in the events.
    private static string WithoutSecrets(string text, Uri url)
    {
        string[] credentials = url.UserInfo.Length == 0 ? [] : [CredentialsOf(url), url.UserInfo.TrimEnd(':').Split(':', 2)[^1]];
        return url.PathAndQuery.Split('/', '?', '&', '=').Where(part => part.Length >= SecretLettersMin).Concat(credentials)
            .SelectMany(secret => new[] { secret, Uri.UnescapeDataString(secret) }).Where(secret => secret.Length > 0)
            .OrderByDescending(secret => secret.Length)
            .Aggregate(text, (rest, secret) => rest.Replace(secret, "…", StringComparison.Ordinal));
    }
}
