using System.Collections.Frozen;
using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Access;

/// <summary>The routes that every user may call, whatever role they need otherwise (ADR 45). Scripts always need that role.</summary>
/// <remarks>A route for files may be added only if it finds every path through <c>FileVisit.WalkAsync</c>.</remarks>
internal static class PersonalRoutes
{
    /// <summary>All that is left to a user who must have a second factor and has none.</summary>
    private static readonly FrozenSet<string> OfEnrolment =
        ["GET session", "DELETE session", "POST account/keys", "PUT account/second-factor"];

    private static readonly FrozenSet<string> All =
    [
        .. OfEnrolment, "PUT account/password", "POST account/second-factor/removal", "GET account/folders",
        "GET volumes/{volume}/files", "GET volumes/{volume}/content", "POST volumes/{volume}/tickets", "GET volumes/{volume}/deleted",
        "POST volumes/{volume}/restore", "POST volumes/{volume}/restore/preview", "GET volumes/{volume}/entries",
        "GET volumes/{volume}/usage", "POST volumes/{volume}/selections", "GET volumes/{volume}/archive", "GET volumes/{volume}/jobs",
    ];

    public static bool Includes(Route route) => All.Contains($"{route.Method} {route.Path}");

    /// <summary>Null if the caller may call the route.</summary>
    public static ApiException? RefusalOf(Route route, ApiIdentity caller)
    {
        if (caller.Kind == IdentityKind.Driver) return route.AdmitsDriver ? null : new(403, "this token is only for claims");
        if (caller.Role >= route.Role) return null;
        if (caller is { Kind: IdentityKind.Script, Role: Role.None })
            return new(403, "the maker of this token must set up a second factor first", "nasgate token list names the maker");
        if (caller.Factor == FactorState.Missing && !OfEnrolment.Contains($"{route.Method} {route.Path}"))
            return new(403, "you must set up a second factor first", "run nasgate account enrol") { Needs = LogonStep.Enrolment };

        return caller.Kind == IdentityKind.Person && Includes(route)
            ? null
            : new(403, $"this needs the role {ApiJson.NameOf(route.Role)}", "an administrator can grant it: nasgate user set");
    }
}
