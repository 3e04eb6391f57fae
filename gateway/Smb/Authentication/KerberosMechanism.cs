using System.Net;
using Gateway.Identity.Kerberos;
using Gateway.Identity.Users;
using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Authentication;

/// <summary>AP-REQ and AP-REP (RFC 4121).</summary>
internal sealed class KerberosMechanism(Authenticator authenticator, IPAddress client) : ILogonMechanism
{
    private GssContext? _context;
    private bool _hasSentTime;

    public async ValueTask<LogonStep> AcceptAsync(byte[] token, CancellationToken cancellation)
    {
        var logon = await authenticator.Users.Tickets.AcceptAsync(token, client, cancellation);
        _context = logon.Context;
        if (logon.User is { IsAnonymous: false } user)
        {
            authenticator.Admitted(user, client);
            return new LogonStep(NtStatus.Success, logon.Reply, user, _context!.GetSessionKey());
        }

        var cause = logon.User is null ? logon.Failure : LogonFailure.UnknownUser;
        var refusal = authenticator.Refuse(client, cause, logon.Principal);
        if (cause != LogonFailure.ClockSkew || logon.Reply.Length == 0 || _hasSentTime) return refusal;

        // The error has the server's time, with which a client may try once more. Only this status can carry a token.
        _hasSentTime = true;
        return LogonStep.More(logon.Reply);
    }

    public bool Verify(ReadOnlySpan<byte> list, ReadOnlySpan<byte> mic) => _context!.Verify(list, mic);

    public byte[] Sign(ReadOnlySpan<byte> list) => _context!.Sign(list);

    public void Dispose() => _context?.Dispose();
}
