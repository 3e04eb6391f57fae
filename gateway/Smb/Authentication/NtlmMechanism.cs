using System.Net;
using System.Security.Cryptography;
using Gateway.Identity.Users;
using Gateway.Protocol.Ntlm;

namespace Gateway.Smb.Authentication;

/// <summary>NEGOTIATE, CHALLENGE and AUTHENTICATE (MS-NLMP 3.2.5).</summary>
internal sealed class NtlmMechanism(Authenticator authenticator, IPAddress client) : ILogonMechanism
{
    private readonly byte[] _serverChallenge = RandomNumberGenerator.GetBytes(NtlmChallenge.ChallengeBytes);
    private byte[] _negotiate = [];
    private byte[]? _challenge;
    private LogonAttempt? _attempt;

    public async ValueTask<LogonStep> AcceptAsync(byte[] token, CancellationToken cancellation)
    {
        if (_challenge is null) return Challenge(token);

        _attempt = LogonAttempt.TryMake(_negotiate, _challenge, token, _serverChallenge);
        if (_attempt is null) return authenticator.Refuse(client, LogonFailure.Malformed);

        var result = await authenticator.Ntlm.LogOnAsync(_attempt, client, cancellation);
        return new LogonStep(result.Status, [], result.User, result.SessionKey);
    }

    public bool Verify(ReadOnlySpan<byte> list, ReadOnlySpan<byte> mic) =>
        (_attempt!.Flags & NtlmFlags.ExtendedSessionSecurity) != 0
        && NtlmSigner.OfClient(_attempt.SessionKey, _attempt.Flags).Verify(list, mic);

    public byte[] Sign(ReadOnlySpan<byte> list) => NtlmSigner.OfServer(_attempt!.SessionKey, _attempt.Flags).Sign(list);

    public void Dispose() => _attempt = null;

    private LogonStep Challenge(byte[] message)
    {
        if (!NtlmNegotiate.TryParse(message, out var negotiate)) return authenticator.Refuse(client, LogonFailure.Malformed);

        _negotiate = message;
        _challenge = new NtlmChallenge
        {
            Flags = NtlmChallenge.Answer(negotiate.Flags),
            ServerChallenge = _serverChallenge,
            NetBiosName = authenticator.NetBiosName,
            DnsName = authenticator.DnsName,
            Timestamp = authenticator.Time.GetUtcNow().ToFileTime(),
        }.ToBytes();
        return LogonStep.More(_challenge);
    }
}
