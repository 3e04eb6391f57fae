using Gateway.Protocol.Wire;
using Gateway.Telemetry;
using Gateway.Users;

namespace Gateway.Nfs.Rpc;

/// <summary>The programs behind one port: routes a call to its program, or replies with an error.</summary>
/// <remarks>Immutable. The order of the checks is that of RFC 5531 §9.</remarks>
internal sealed class RpcPrograms
{
    private readonly (IRpcProgram Program, RpcProgramCounters Counters)[] _programs;
    private readonly KnownGroups? _groups;

    /// <param name="programs">What is served.</param>
    /// <param name="metrics">Counts the calls.</param>
    /// <param name="groups">The additional groups of callers; null for programs that do not use groups.</param>
    public RpcPrograms(IEnumerable<IRpcProgram> programs, GatewayMetrics metrics, KnownGroups? groups = null)
        : this([.. programs.Select(program => (program, metrics.CountersOf(program.Name)))], groups)
    {
    }

    private RpcPrograms((IRpcProgram, RpcProgramCounters)[] programs, KnownGroups? groups) =>
        (_programs, _groups) = (programs, groups);

    /// <summary>Those that may be called by UDP.</summary>
    public RpcPrograms ForDatagrams() => new([.. _programs.Where(known => known.Program.TakesDatagrams)], _groups);

    /// <summary>Parses the record in <paramref name="call"/> and finds its program.</summary>
    public RpcRouting Route(RpcContext call, CredentialCache credentials, out IRpcProgram? program)
    {
        program = null;
        var fault = RpcCall.Parse(call.Record, out var header);
        if (fault == RpcCallFault.Unanswerable) return RpcRouting.Unanswerable;

        var refusal = RpcAuthStatus.Ok;
        var caller = RpcCredentials.None;
        if (fault == RpcCallFault.None)
            refusal = Authenticate(header, credentials, out caller);
        call.Accept(header, caller);

        Span<byte> message = stackalloc byte[RpcReply.HeaderBytesMax];
        var length = fault switch
        {
            RpcCallFault.RpcVersionMismatch => RpcReply.WriteRpcMismatch(message, header.Xid),
            RpcCallFault.CredentialOverlong =>
                RpcReply.WriteAuthError(message, header.Xid, RpcAuthStatus.BadCredential),
            RpcCallFault.VerifierOverlong => RpcReply.WriteAuthError(message, header.Xid, RpcAuthStatus.BadVerifier),
            _ when refusal != RpcAuthStatus.Ok => RpcReply.WriteAuthError(message, header.Xid, refusal),
            _ => Find(call, message, out program),
        };
        if (program is not null) return RpcRouting.Program;

        call.Output.Seal(message[..length]);
        return RpcRouting.Answered;
    }

    private RpcAuthStatus Authenticate(in RpcCall header, CredentialCache cache, out RpcCredentials caller)
    {
        caller = RpcCredentials.None;
        return header.CredentialFlavor switch
        {
            RpcAuthFlavor.None => RpcAuthStatus.Ok,
            RpcAuthFlavor.Sys => cache.TryGet(header.Credential, _groups?.Newest ?? UserGroups.None, out caller)
                ? RpcAuthStatus.Ok
                : RpcAuthStatus.BadCredential,
            _ => RpcAuthStatus.RejectedCredential,
        };
    }

    private int Find(RpcContext call, Span<byte> message, out IRpcProgram? found)
    {
        found = null;
        foreach (var (program, counters) in _programs)
        {
            if (program.Number != call.Program) continue;
            if (!program.SupportsVersion(call.Version))
                return RpcReply.WriteProgramMismatch(message, call.Xid, program.VersionMin, program.VersionMax);

            call.Counters = counters;
            found = program;
            return 0;
        }

        return RpcReply.WriteAccepted(message, call.Xid, RpcAcceptStatus.ProgramUnavailable);
    }
}

/// <summary>The result of routing a record.</summary>
internal enum RpcRouting
{
    /// <summary>A program is to run it.</summary>
    Program,

    /// <summary>The reply is in the context's output already.</summary>
    Answered,

    /// <summary>Not a call: the peer is out of sync.</summary>
    Unanswerable,
}
