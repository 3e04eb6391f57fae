using System.Net;
using System.Text.Json.Nodes;
using Gateway.Tests.Model.Rules;

namespace Gateway.Tests.Model.Clients;

/// <summary>The API, with one token.</summary>
internal sealed class ApiSession(HttpClient http, string token) : IClient
{
    public const string Volume = "volumes/files";

    public JsonNode Ask(string operation, object? body = null)
    {
        using var response = Send(operation, () => body is null ? null : JsonContent.Create(body));
        var text = TextOf(response);
        return JsonNode.Parse(text.Length == 0 ? "{}" : text)!;
    }

    public Content Read(string path) => Read("", "", path);

    /// <summary>The API has no <c>.snapshots</c>: its paths begin at the root.</summary>
    public Content Read(string entered, string time, string rest)
    {
        using var response = Send($"GET {Volume}/content?path={rest}&at={time}", () => null);
        var length = response.Content.Headers.ContentLength!.Value;
        var head = new byte[Math.Min(length, Content.HeadBytes)];
        response.Content.ReadAsStream().ReadExactly(head);
        return Content.Of(head, length);
    }

    public void Write(string path, Content content, uint mode)
    {
        var whole = new byte[content.Length];
        foreach (var (offset, bytes) in content.Blocks()) bytes.CopyTo(whole.AsMemory((int)offset));
        Send($"PUT {Volume}/content?path={path}&replace=true", () => new ByteArrayContent(whole)).Dispose();
    }

    public void MakeDirectory(string path, uint mode) => Ask($"POST {Volume}/directories?path={path}");

    public void Remove(string path, bool isDirectory) => Ask($"DELETE {Volume}/files?path={path}");

    public void Rename(string from, string to) => Ask($"POST {Volume}/rename", new { from, to });

    private static string TextOf(HttpResponseMessage response)
    {
        using var reader = new StreamReader(response.Content.ReadAsStream());
        return reader.ReadToEnd();
    }

    private static Refusal RefusalOf(HttpStatusCode status, string problem) => status switch
    {
        HttpStatusCode.Forbidden => Refusal.Denied,
        HttpStatusCode.NotFound => Refusal.Missing,
        HttpStatusCode.Conflict when problem.Contains("another quota") => Refusal.CrossDevice,
        HttpStatusCode.TooManyRequests or HttpStatusCode.ServiceUnavailable => Refusal.Busy,
        _ => Refusal.Other,
    };

    private HttpResponseMessage Send(string operation, Func<HttpContent?> body)
    {
        var words = operation.Split(' ', 2);
        HttpResponseMessage response = null!;
        Patience.Insist(() =>
        {
            using var request = new HttpRequestMessage(HttpMethod.Parse(words[0]), words[1]) { Content = body() };
            request.Headers.Authorization = new("Bearer", token);
            response = http.Send(request, HttpCompletionOption.ResponseHeadersRead);
            if (response.IsSuccessStatusCode) return;

            using var refused = response;
            var problem = TextOf(refused);
            throw new RefusedException(RefusalOf(refused.StatusCode, problem), problem);
        });
        return response;
    }
}
