using System.Net;
using Gateway.FileSystem;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;
using Gateway.Telemetry.Audit;
using Gateway.Telemetry.Metrics;

namespace Gateway.Nfs.Rpc;

/// <summary>Counts and audits the logons and refusals of RPC clients, and tells the administrator what to do. Any thread.</summary>
internal sealed class RpcReports(LogonAdvice advice, GatewayMetrics metrics)
{
    public AuditTrail? Audit { private get; set; }

    public void Count(RpcRefusal cause) => metrics.RpcRefused(cause);

    public void Advise(IPAddress client, LogonFailure cause, string text) => advice.Give(client, cause, text);

    /// <param name="name">Empty unless the ticket is genuine.</param>
    public void NoteLogon(IPAddress client, string name, LogonFailure failure)
    {
        if (failure == LogonFailure.None) metrics.LoggedOn();
        else metrics.LogonFailed(failure);
        if (name.Length > 0)
            Audit?.Note(new Origin("NFS", name, client.ToString()), "logon", failure == LogonFailure.None ? "ok" : "denied");
    }
}
