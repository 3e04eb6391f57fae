using System.Net;
using System.Text;
using Gateway.Administration.Api.Client;
using Gateway.Administration.Api.Transport;
using Microsoft.AspNetCore.Http;

namespace Gateway.Tests.Administration.Api;

/// <summary>An error on its way from the owner of a volume, through another gateway, to a command.</summary>
public sealed class ForwardedErrorTests
{
    [TestCase(409, ""","code":"notFound" """, "NotFound")]
    [TestCase(409, ""","code":"alreadyExists" """, "AlreadyExists")]
    [TestCase(409, "", "Conflict", Description = "an older gateway")]
    [TestCase(404, "", "NotFound", Description = "an older gateway")]
    [TestCase(503, ""","code":"notInventedYet" """, "Unavailable", Description = "a newer gateway")]
    public async Task It_keeps_its_code_and_without_a_known_one_the_status_decides(int status, string field, string code)
    {
        var problem = $$"""{"status":{{status}},"title":"","detail":"the cause","hint":null{{field}}}""";
        using var owner = new HttpClient(new Replying(status, problem));
        using var request = new HttpRequestMessage(HttpMethod.Get, "http://owner.invalid/");
        using var forwarded = new MemoryStream();
        var http = new DefaultHttpContext { Request = { Method = "GET" }, Response = { Body = forwarded } };
        await Forwarding.RunAsync(owner, request, http, default);

        var gateway = new HttpClient(new Replying(http.Response.StatusCode, Encoding.UTF8.GetString(forwarded.ToArray())));
        using var api = new ApiClient(gateway, "http://gateway.invalid", () => null, "", "");
        await Assert.ThatAsync(() => api.SendAsync($"GET volumes", null, default), Fails.With(Enum.Parse<ErrorCode>(code), "the cause"));
    }

    [Test]
    public async Task An_operation_that_a_gateway_of_version_0_2_lacks_is_unsupported([Values(404, 405)] int status)
    {
        var gateway = new HttpClient(new Replying(status, """{"detail":"there is no operation POST /api/v1/new","hint":"see /api/v1/openapi.json"}"""));
        using var api = new ApiClient(gateway, "http://gateway.invalid", () => null, "", "");

        await Assert.ThatAsync(() => api.SendAsync($"POST new", null, default), Throws.Exception.With.Property("Code").EqualTo(ErrorCode.Unsupported));
    }

    private sealed class Replying(int status, string json) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage((HttpStatusCode)status)
            {
                Content = new StringContent(json, Encoding.UTF8, "application/problem+json"),
            });
    }
}
