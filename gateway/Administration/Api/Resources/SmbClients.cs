using Gateway.Hosting;
using Gateway.Network.Sockets;
using Gateway.Smb.Sessions;

namespace Gateway.Administration.Api.Resources;

/// <summary>The SMB sessions of this gateway.</summary>
internal static class SmbClients
{
    public static IEnumerable<ClientReport> List(GatewayParts gateway)
    {
        var opens = SmbOpens.Of(gateway).CountBy(open => open.Session?.Id ?? 0).ToDictionary();
        return Sessions(gateway).Select(session => new ClientReport(
            IdOf(gateway, session.Id), $"SMB {string.Join('.', $"{(int)session.Dialect:x}".ToCharArray())}", session.UserName,
            session.ClientAddress.ToPlainText(), session.EncryptData ? "encrypted" : session.SigningRequired ? "signed" : "",
            gateway.Time.GetUtcNow() - gateway.Time.GetElapsedTime(session.BeganTimestamp), opens.GetValueOrDefault(session.Id),
            session.Channels.Sum(channel => channel.Connection.Requests)));
    }

    public static async Task<bool> TryDisconnectAsync(GatewayParts gateway, string id)
    {
        if (Sessions(gateway).FirstOrDefault(one => IdOf(gateway, one.Id) == id) is not { } session) return false;

        await session.Server.EndSessionAsync(session, keepsDurable: false);
        return true;
    }

    public static string IdOf(GatewayParts gateway, ulong number) => $"{gateway.Options.Name}:{number:x}";

    private static IEnumerable<SmbSession> Sessions(GatewayParts gateway) =>
        gateway.Server.Protocols?.Smb?.Sessions.All.Where(session => session.State == SmbSessionState.Valid) ?? [];
}
