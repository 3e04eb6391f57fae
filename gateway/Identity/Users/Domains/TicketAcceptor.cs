using System.Net;
using Gateway.Identity.Kerberos;
using Gateway.Protocol.Kerberos;
using Gateway.Replication.Control;

namespace Gateway.Identity.Users.Domains;

/// <summary>The result of a logon by ticket.</summary>
/// <param name="Reply">The token for the client; may be empty.</param>
/// <param name="Principal">Empty unless the ticket is genuine.</param>
/// <param name="User">With success. It is anonymous for a machine of a plain realm, which has no user.</param>
/// <param name="Context">With success. The caller disposes it.</param>
internal readonly record struct TicketLogon(
    LogonFailure Failure, byte[] Reply, string Principal = "", AuthenticatedUser? User = null, GssContext? Context = null);

/// <summary>Logons by Kerberos ticket, for all protocols. They succeed without a domain controller too. Any thread.</summary>
internal sealed class TicketAcceptor(KnownDomain domains, KnownUsers users, AccountStandings standings, TimeProvider time)
{
    private readonly ReplayCache _replays = new();

    public LogonAdvice Advice { get; } = new(time);

    /// <summary>The caller counts the result.</summary>
    public async ValueTask<TicketLogon> AcceptAsync(ReadOnlyMemory<byte> token, IPAddress client, CancellationToken cancellation)
    {
        if (domains.Newest is not { Keytab: not null } domain) return new TicketLogon(LogonFailure.NoCommonMechanism, []);
        if (ApRequest.TryParse(token.Span) is not { } request) return new TicketLogon(LogonFailure.Malformed, []);
        if (!GssApi.IsInstalled) return Refuse(client, new TicketRefusal(LogonFailure.Unavailable, GssApi.Missing));

        var (context, logon) = (new GssContext(), default(TicketLogon));
        try
        {
            var ticket = context.Accept(domain.Keytab, token.Span);
            if (!_replays.TryAdd(request.Authenticator.Span)) return new TicketLogon(LogonFailure.Replayed, []);

            logon = await AdmitAsync(ticket, domain, client, cancellation) with { Principal = ticket.Principal };
            return logon.User is null ? logon : logon with { Context = context };
        }
        catch (GssException error)
        {
            return Refuse(client, TicketRefusal.Of(error, request, domain)) with { Reply = error.Reply };
        }
        catch (Exception error) when (error is ControlPlaneException or IOException)
        {
            return Refuse(client, new TicketRefusal(LogonFailure.Unavailable, error.Message));
        }
        finally
        {
            if (logon.User is null) context.Dispose();
        }
    }

    /// <summary>For a failed logon by password, which a user of the domain may have tried.</summary>
    public void AdviseOnPassword(string user, string domain, IPAddress client, bool isOwnUser)
    {
        if (domains.Newest is not { Keytab: not null, Record: var record }) return;
        if (isOwnUser && !new[] { record.Realm, record.ShortName }.Contains(domain, StringComparer.OrdinalIgnoreCase)) return;

        Advice.Give(client, LogonFailure.NoTicket, $"{UserName.ForLog(user)} sent a password, but users of {record.Realm} need a ticket; "
            + $@"connect to \\{record.Names[0]}, not to an address, from a computer that is logged on to the domain");
    }

    private async ValueTask<TicketLogon> AdmitAsync(
        GssTicket ticket, DomainSnapshot domain, IPAddress client, CancellationToken cancellation)
    {
        if (domain.Ids is { } ids)
            domain = domain with { Ids = await domains.ExtendAsync(ids, TicketUsers.ListSids(ticket, domain.Record, ids.Domain)) };

        var own = domain.Ids is null ? await users.ReadOrRecallAsync(cancellation) : users.Newest;
        if (TicketUsers.Find(ticket, domain, own, out var refusal) is not { } user)
            return Refuse(client, refusal with { Advice = $"{UserName.ForLog(ticket.Principal)} {refusal.Advice}" });

        if (user.IsOfDomain) domains.Accounts?.Remember(new DomainAccount(user.Name, user.Uid, IsGroup: false));

        // A client whose clock is behind still presents a ticket that has just ended. It would otherwise log on again without end.
        var now = time.GetUtcNow();
        var end = ticket.End > now ? ticket.End : now + ticket.Valid;
        user = domain.ApplyTo(user) with { TicketEnd = end };
        if (!user.IsOfDomain) return new TicketLogon(LogonFailure.None, ticket.Reply, User: user);
        if (!await standings.CheckAsync(user, cancellation))
            return Refuse(client, new TicketRefusal(LogonFailure.Unavailable, $"{AccountStandings.AccountsMax} accounts are logged on"));

        user = standings.Apply(user);
        if (!user.IsDisabled && !domain.Blocks(user)) return new TicketLogon(LogonFailure.None, ticket.Reply, User: user);

        var cause = user.IsDisabled
            ? "is disabled, expired or deleted in the domain, or the cluster's account may not read its entry"
            : "is blocked; see nasgate domain status";
        return Refuse(client, new TicketRefusal(LogonFailure.Disabled, $"{UserName.ForLog(ticket.Principal)} {cause}"));
    }

    private TicketLogon Refuse(IPAddress client, TicketRefusal refusal)
    {
        Advice.Give(client, refusal.Cause, refusal.Advice);
        return new TicketLogon(refusal.Cause, []);
    }
}
