using Gateway.Hosting;
using Gateway.Users;
using Microsoft.AspNetCore.Http;

namespace Gateway.Api.Access;

/// <summary>Authenticates requests. Any thread.</summary>
internal sealed class Logons(GatewayParts gateway)
{
    private const string Scheme = "Bearer ";

    public PasswordLogon Passwords { get; } = new(gateway);

    public TokenSeal Tokens { get; } = new(gateway.Secret, gateway.Time);

    /// <summary>For login links.</summary>
    public OneTimeCodes Links { get; } = new(TimeSpan.FromHours(1), gateway.Time);

    /// <summary>For downloads, which a browser begins without a header.</summary>
    public OneTimeCodes Tickets { get; } = new(TimeSpan.FromMinutes(1), gateway.Time);

    /// <summary>What a ticket is bound to.</summary>
    public static string PurposeOf(string method, HttpRequest request) =>
        $"{method}\0{request.RouteValues["volume"]}\0{request.Query["path"].LastOrDefault()}\0{request.Query["at"].LastOrDefault()}";

    /// <summary>Null if the request has no valid token or ticket.</summary>
    public async ValueTask<Identity?> IdentifyAsync(HttpRequest request, string from)
    {
        var header = request.Headers.Authorization.ToString();
        var claimed = header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) ? Tokens.Open(header[Scheme.Length..])
            : request.Query["ticket"] is [{ } ticket] ? Tickets.Take(ticket, PurposeOf(request.Method, request))
            : null;
        if (claimed is null or { IsForwarded: true }) return claimed;

        // A caller with the secret must be admitted even while the control plane is unreachable.
        if (claimed is { Kind: IdentityKind.Machine, Id: "" }) return claimed with { From = from };

        // The token may be newer than this gateway's copy of the records.
        if (!gateway.Administration.IsKnown || RoleOf(claimed) == Role.None)
        {
            await gateway.Administration.ReadAsync(request.HttpContext.RequestAborted);
            await gateway.Users.Known.ReadAsync(request.HttpContext.RequestAborted);
        }

        return RoleOf(claimed) is > Role.None and var role ? claimed with { Role = role, From = from } : null;
    }

    private Role RoleOf(Identity claimed)
    {
        var known = gateway.Administration.Known;
        if (known.EndedSessions.ContainsKey(claimed.Id)) return Role.None;
        if (claimed.Kind == IdentityKind.Machine) return claimed.Role;
        if (claimed.Kind == IdentityKind.Script)
            return known.Tokens.TryGetValue(claimed.Name, out var token) && token.Id == claimed.Id ? token.Role : Role.None;

        var user = gateway.Users.Known.Newest.Users.GetValueOrDefault(claimed.Name);
        return user is { Disabled: false } && PasswordLogon.StampOf(user) == claimed.Stamp ? user.Role : Role.None;
    }
}
