using Gateway.Hosting;
using Microsoft.AspNetCore.Http;

namespace Gateway.Administration.Api.Access;

/// <summary>Authenticates requests. Any thread.</summary>
internal sealed class Logons(GatewayParts gateway, PasswordLogon passwords)
{
    private const string Scheme = "Bearer ";

    private readonly TokenOwners _owners = new(gateway);

    public PasswordLogon Passwords => passwords;

    public TokenSeal Tokens { get; } = new(gateway.Secret, gateway.Time);

    /// <summary>For login links.</summary>
    public OneTimeCodes Links { get; } = new(TimeSpan.FromHours(1), gateway.Time);

    /// <summary>For downloads, which a browser begins without a header.</summary>
    public OneTimeCodes Tickets { get; } = new(TimeSpan.FromMinutes(1), gateway.Time);

    /// <summary>What a ticket is bound to.</summary>
    public static string PurposeOf(string method, HttpRequest request) =>
        $"{method}\0{request.RouteValues["volume"]}\0{request.Query["path"].LastOrDefault()}\0{request.Query["at"].LastOrDefault()}";

    /// <summary>Null if the request has no valid token or ticket.</summary>
    public async ValueTask<ApiIdentity?> IdentifyAsync(HttpRequest request, string from)
    {
        var header = request.Headers.Authorization.ToString();
        var claimed = header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) ? Tokens.Open(header[Scheme.Length..])
            : request.Query["ticket"] is [{ } ticket] ? Tickets.Take(ticket, PurposeOf(request.Method, request))
            : null;
        if (claimed is null or { IsForwarded: true }) return claimed;

        if (claimed.Kind == IdentityKind.Driver)
            return claimed.Issued > gateway.ClaimAccess.Known.Revoked ? claimed with { From = from } : null;

        // A caller with the secret must be admitted even while the control plane is unreachable.
        if (claimed is { Kind: IdentityKind.Machine, Id: "" }) return claimed with { From = from };

        var aborted = request.HttpContext.RequestAborted;
        await _owners.FollowAsync(claimed, aborted);

        // The token may be newer than this gateway's copy of the records.
        if (!gateway.Administration.IsKnown || Admit(claimed) is null)
        {
            await gateway.Administration.ReadAsync(aborted);
            await gateway.Users.Known.ReadAsync(aborted);
            if (claimed.Ids is not null || claimed.Kind == IdentityKind.Script) await gateway.Users.Domain.ReadAsync(aborted);
        }

        return Admit(claimed) is { } admitted ? admitted with { From = from } : null;
    }

    /// <summary>The identity with its present rights; null if its token is no longer valid.</summary>
    private ApiIdentity? Admit(ApiIdentity claimed)
    {
        var known = gateway.Administration.Known;
        if (known.EndedSessions.ContainsKey(claimed.Id)) return null;
        if (claimed.Kind == IdentityKind.Machine) return claimed;
        return claimed.Kind == IdentityKind.Script ? _owners.ReadmitScript(claimed) : passwords.Readmit(claimed);
    }
}
