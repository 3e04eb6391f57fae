using Gateway.Hosting;
using Gateway.Identity.Users.Domains;

namespace Gateway.Administration.Operations.Accounts;

/// <summary>Keeps the sessions and tokens that have ended for the lack of a role from coming back with a new one (ADR 57).</summary>
internal static class RoleCutoff
{
    /// <summary>Call it before an account of the domain that has no role gets one.</summary>
    public static async Task WriteAsync(GatewayParts gateway, uint id, CancellationToken cancellation)
    {
        await new EndedTokens(gateway).RemoveAsync(cancellation);
        var cutoff = new Cutoff(gateway.Time.GetUtcNow(), id, IsOfRole: true);
        await gateway.Users.Domain.ChangeAsync(known => known!.Record.WithCutoffs([cutoff], cutoff.At), cancellation);
    }
}
