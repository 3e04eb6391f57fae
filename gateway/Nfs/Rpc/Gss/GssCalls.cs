using System.Runtime.InteropServices;
using Gateway.Protocol.Wire;
using Gateway.Telemetry.Metrics;

namespace Gateway.Nfs.Rpc.Gss;

/// <summary>Authenticates the calls of RPCSEC_GSS, and opens their arguments (RFC 2203 §5.3.3). Any thread.</summary>
internal sealed class GssCalls(GssSessions sessions, RefusedCalls refused, RpcReports reports)
{
    /// <summary>A call that is to run has <see cref="RpcContext.Session"/> afterwards, unless it asks for a new one.</summary>
    public RpcRouting Open(RpcContext call, in RpcCall header)
    {
        if (!RpcGssCredential.TryParse(header.Credential, out var credential)
            || (credential.Procedure != RpcGssProcedure.Data && header.Procedure != 0))
        {
            return Deny(call, RpcRefusal.Malformed, RpcAuthStatus.BadCredential);
        }

        return credential.Procedure switch
        {
            // Kerberos needs only one round.
            RpcGssProcedure.ContinueInit => Deny(call, RpcRefusal.Malformed, RpcAuthStatus.RejectedCredential),
            RpcGssProcedure.Init when header.HasNoVerifier => RpcRouting.Program,
            not RpcGssProcedure.Init when header.VerifierFlavor == RpcAuthFlavor.Gss => Verify(call, header, credential),
            _ => Deny(call, RpcRefusal.Malformed, RpcAuthStatus.BadVerifier),
        };
    }

    private RpcRouting Verify(RpcContext call, in RpcCall header, in RpcGssCredential credential)
    {
        if ((call.Session = sessions.Hold(credential.Handle)) is not { } session)
        {
            refused.Add(call);
            reports.Count(RpcRefusal.UnknownContext);
            return RpcRouting.UnknownContext;
        }

        // Only a genuine header may move the window.
        if (!session.Context.VerifyUnordered(call.Record[..header.VerifierAt], header.Verifier))
            return Deny(call, RpcRefusal.Altered, RpcAuthStatus.GssCredentialProblem);
        if (credential.Sequence >= RpcGssCredential.SequenceEnd)
            return Deny(call, RpcRefusal.UnknownContext, RpcAuthStatus.GssContextProblem);
        if (!session.Window.TryAdd(credential.Sequence))
        {
            reports.Count(RpcRefusal.Replayed);
            return RpcRouting.Dropped;
        }

        sessions.NoteUse(session);
        GssBodies.SetVerifier(call.Output, session.Context, credential.Sequence);
        if (credential.Procedure == RpcGssProcedure.Destroy)
        {
            sessions.Remove(session);
            return call.Answer(RpcAcceptStatus.Success);
        }

        var arguments = MemoryMarshal.AsMemory(call.Arguments);
        if (!GssBodies.TryOpen(session.Context, credential.Protection, credential.Sequence, ref arguments))
        {
            reports.Count(RpcRefusal.Altered);
            return call.Answer(RpcAcceptStatus.GarbageArguments);
        }

        call.Accept(session.CredentialsFor(credential.Protection), credential.Sequence, arguments);
        return RpcRouting.Program;
    }

    private RpcRouting Deny(RpcContext call, RpcRefusal cause, RpcAuthStatus status)
    {
        reports.Count(cause);
        return call.Deny(status);
    }
}
