using Gateway.Identity.Users;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Wire;
using Gateway.Telemetry.Metrics;

namespace Gateway.Nfs.Exports;

/// <summary>Refuses the clients that lack the protection of an export, and says what they need.</summary>
internal static class WeakCalls
{
    public static void Deny(RpcContext call, Export export)
    {
        call.Refuse(RpcAuthStatus.TooWeak);
        if (call.Peer.Security?.Reports is not { } reports) return;

        reports.Count(RpcRefusal.TooWeak);
        if (export.Protection.Accepts(call.Caller.Flavor))
            reports.Advise(call.PeerAddress, LogonFailure.NoTls, AdviseOnTls(export));
        else
            reports.Advise(call.PeerAddress, LogonFailure.NoTicket, call.Session is null ? AdviseOnTicket(export) : AdviseOnFlavor(export));
    }

    /// <summary>Call when a client has been told the flavors of the export.</summary>
    public static void NoteMount(RpcContext call, Export export)
    {
        if (export.Protection.NeedsTicket) call.Peer.Security?.Expected.Add(call.PeerAddress, AdviseOnTicket(export));
    }

    private static string AdviseOnTicket(Export export) =>
        $"the export {export.Path} needs a Kerberos ticket; mount it with {export.Protection.MountOptions} by a name from "
        + "nasgate domain status, on a machine that has a keytab and runs rpc.gssd";

    private static string AdviseOnFlavor(Export export) =>
        $"the export {export.Path} allows only sec={export.Protection.FlavorText}; mount it so, or see nasgate export set --security";

    private static string AdviseOnTls(Export export) =>
        $"the export {export.Path} needs TLS{(export.Protection.Tls == ExportTls.Required ? "" : " with a certificate of --nfs-client-ca")}"
        + $"; mount it with {export.Protection.MountOptions}, on Linux 6.5 or later with tlshd";
}
