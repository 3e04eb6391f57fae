using Gateway.Administration.Api.Access;
using Gateway.Administration.Api.Client;
using Gateway.Administration.Api.Transport;
using Gateway.Cluster.Records;
using Gateway.Cluster.Reports;
using Gateway.Identity.Users;
using Gateway.Replication.Links;

namespace Gateway.Tests.Cli;

/// <summary>The status of a gateway on this machine, without the requests that the command adds for the other gateways.</summary>
internal static class LocalStatus
{
    /// <exception cref="StartException">The gateway has not made its secret or opened its port yet.</exception>
    public static async Task<StatusReport> GetAsync(string secretFile, int port)
    {
        if (!File.Exists(secretFile)) throw new StartException($"{secretFile} does not exist yet");

        var secret = ClusterSecret.FromKey(SharedSecret.LoadOrCreate(secretFile));
        var token = new TokenSeal(secret, TimeProvider.System).SealBriefly(new ApiIdentity(IdentityKind.Machine, "test", Role.Viewer));
        using var api = new ApiClient(ClusterKey.Connect(secret), $"https://127.0.0.1:{port}", () => token, "here", "has another secret");
        return await api.AskAsync<StatusReport>($"GET status", null, default);
    }
}
