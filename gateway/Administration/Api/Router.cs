using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing.Template;

namespace Gateway.Administration.Api;

/// <summary>Matches requests against <see cref="Routes"/>.</summary>
internal static class Router
{
    private static readonly TemplateMatcher[] Matchers =
        Array.ConvertAll(Routes.All, route => new TemplateMatcher(TemplateParser.Parse(Route.Prefix + route.Path), []));

    /// <summary>Finds the operation of a request, and puts the parts of its path into the request.</summary>
    public static Route Find(HttpRequest request, string method)
    {
        // An empty name, or one of dots, leaves a slash at the end. It must not lead from a snapshot to its volume.
        if (request.Path.Value is [.., '/'])
            throw new ApiException(404, "a name is missing at the end of the path") { Code = ErrorCode.Invalid };

        var isKnownPath = false;
        foreach (var (route, matcher) in Routes.All.Zip(Matchers))
        {
            if (!matcher.TryMatch(request.Path, request.RouteValues)) continue;
            if (route.Method == method || (route.Method == "GET" && method == "HEAD")) return route;
            isKnownPath = true;
        }

        throw new ApiException(isKnownPath ? 405 : 404, $"unknown operation {method} {request.Path}", $"see {Route.Prefix}openapi.json")
        {
            Code = ErrorCode.Unsupported,
        };
    }
}
