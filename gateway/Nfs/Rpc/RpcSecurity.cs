using Gateway.Identity.Users;
using Gateway.Nfs.Rpc.Gss;
using Gateway.Telemetry.Metrics;

namespace Gateway.Nfs.Rpc;

/// <summary>Kerberos and TLS for all programs of a port (ADR 50).</summary>
internal sealed class RpcSecurity : IDisposable
{
    private static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(10);

    private readonly ITimer _sweep;

    public RpcSecurity(UserDirectory users, RpcLimits limits, GatewayMetrics metrics, TimeProvider time)
    {
        Reports = new RpcReports(users.Tickets.Advice, metrics);
        Sessions = new GssSessions(users, limits, time);
        Expected = new ExpectedTickets(Sessions, Reports, time);
        Refused = new RefusedCalls(time);
        Logons = new GssLogons(users, Sessions, Expected, Reports);
        Calls = new GssCalls(Sessions, Refused, Reports);
        Tls = new RpcTls(limits, Reports, time);
        _sweep = time.CreateTimer(_ => Sweep(), null, SweepInterval, SweepInterval);
    }

    public RpcReports Reports { get; }

    public GssSessions Sessions { get; }

    public ExpectedTickets Expected { get; }

    public RefusedCalls Refused { get; }

    public GssLogons Logons { get; }

    public GssCalls Calls { get; }

    public RpcTls Tls { get; }

    public void Dispose()
    {
        _sweep.Dispose();
        Sessions.Clear();
    }

    private void Sweep()
    {
        Sessions.Sweep();
        Expected.Sweep();
        Refused.Sweep();
    }
}
