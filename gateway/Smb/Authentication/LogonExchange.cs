using System.Net;
using Gateway.Identity.Users;
using Gateway.Protocol.Kerberos;
using Gateway.Protocol.Ntlm;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Spnego;

namespace Gateway.Smb.Authentication;

/// <summary>One logon from its first token to success or failure: SPNEGO (RFC 4178, MS-SPNG), or a mechanism without it.</summary>
/// <remarks>The caller passes one token at a time. After success or failure nothing more is accepted.</remarks>
internal sealed class LogonExchange(Authenticator authenticator, IPAddress client)
{
    private ILogonMechanism? _mechanism;
    private bool _isDone;

    /// <summary>The client's mechanisms as it has encoded them; null without SPNEGO.</summary>
    private byte[]? _list;

    /// <summary>The choice, until a response has named it.</summary>
    private SpnegoMechanism? _unnamed;

    /// <summary>An attacker might have put a mechanism before the client's first choice, so the client must sign its list.</summary>
    private bool _requiresMic;

    /// <summary>The mechanism's success, while the client's signature is still missing.</summary>
    private LogonStep? _unsigned;

    /// <summary>Takes the client's next token.</summary>
    public async ValueTask<LogonStep> AcceptAsync(ReadOnlyMemory<byte> token, CancellationToken cancellation)
    {
        if (_isDone) return Refuse(LogonFailure.Malformed);

        _isDone = true;
        var step = await (_mechanism is null ? BeginAsync(token.Span, cancellation) : ContinueAsync(token.Span, cancellation));
        _isDone = step.Status != NtStatus.MoreProcessingRequired;
        if (_isDone) _mechanism?.Dispose();
        return step;
    }

    private ValueTask<LogonStep> BeginAsync(ReadOnlySpan<byte> token, CancellationToken cancellation)
    {
        if (!SpnegoInit.TryParse(token, out var init))
        {
            _mechanism = NtlmMessage.IsNtlm(token) ? Create(SpnegoMechanism.Ntlm)
                : ApRequest.TryParse(token) is not null ? Create(SpnegoMechanism.Kerberos)
                : null;
            return _mechanism is null ? new(Refuse(LogonFailure.Malformed)) : ContinueAsync(token, cancellation);
        }

        var chosen = init.Mechanisms.FirstOrDefault(authenticator.Mechanisms.Contains);
        if (chosen == SpnegoMechanism.Unknown) return new(Refuse(LogonFailure.NoCommonMechanism));

        // The optimistic token, if there is one, belongs to the first mechanism.
        (_mechanism, _unnamed, _list, _requiresMic) = (Create(chosen), chosen, init.MechanismList.ToArray(), chosen != init.Mechanisms[0]);
        return _requiresMic || init.MechanismToken.IsEmpty
            ? new(LogonStep.More(Respond(_requiresMic ? SpnegoState.RequestMic : SpnegoState.AcceptIncomplete)))
            : PassAsync(init.MechanismToken.ToArray(), [], cancellation);
    }

    private ValueTask<LogonStep> ContinueAsync(ReadOnlySpan<byte> token, CancellationToken cancellation)
    {
        if (_list is null) return _mechanism!.AcceptAsync(token.ToArray(), cancellation);
        if (!SpnegoResponse.TryParse(token, out var response) || response.State == SpnegoState.Reject)
            return new(Refuse(LogonFailure.Malformed));
        if (_unsigned is not { } success)
            return PassAsync(response.ResponseToken.ToArray(), response.MechanismListMic.ToArray(), cancellation);

        return new(_mechanism!.Verify(_list, response.MechanismListMic) ? Complete(success) : Refuse(LogonFailure.Altered));
    }

    private async ValueTask<LogonStep> PassAsync(byte[] token, byte[] mic, CancellationToken cancellation)
    {
        var step = await _mechanism!.AcceptAsync(token, cancellation);
        if (step.Status == NtStatus.MoreProcessingRequired) return LogonStep.More(Respond(SpnegoState.AcceptIncomplete, step.Token));
        if (step.Status != NtStatus.Success) return step;

        // A client that signs its list gets the server's signature of it (RFC 4178, 5). A guest may have no key.
        if (mic.Length > 0 && _mechanism.Verify(_list, mic)) return Complete(step, _mechanism.Sign(_list));
        if ((mic.Length == 0 && !_requiresMic) || step.User!.IsGuest) return Complete(step);
        if (mic.Length > 0 || step.Token.Length == 0) return Refuse(LogonFailure.Altered);

        // The client can sign only when it has the mechanism's last token.
        _unsigned = step with { Token = [] };
        return LogonStep.More(Respond(SpnegoState.AcceptIncomplete, step.Token, _mechanism.Sign(_list)));
    }

    private ILogonMechanism Create(SpnegoMechanism mechanism) =>
        mechanism == SpnegoMechanism.Ntlm ? new NtlmMechanism(authenticator, client) : new KerberosMechanism(authenticator, client);

    private LogonStep Complete(LogonStep success, byte[]? mic = null) =>
        success with { Token = Respond(SpnegoState.AcceptCompleted, success.Token, mic) };

    private byte[] Respond(SpnegoState state, byte[]? token = null, byte[]? mic = null)
    {
        var response = SpnegoWriter.Response(state, _unnamed, token, mic);
        _unnamed = null;
        return response;
    }

    private LogonStep Refuse(LogonFailure cause) => authenticator.Refuse(client, cause);
}
