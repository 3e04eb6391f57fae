using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.Rpc.Gss;

/// <summary>Creates contexts (RFC 2203 §5.2), in place of the NULL procedure of whichever program is called.</summary>
internal sealed class GssLogons(UserDirectory users, GssSessions sessions, ExpectedTickets expected, RpcReports reports) : IRpcProgram
{
    /// <summary>Anybody can send tickets, and opening them must not occupy the threads that serve the others.</summary>
    private readonly TaskFactory _opening = new(new ConcurrentExclusiveSchedulerPair(
        TaskScheduler.Default, Math.Max(1, Environment.ProcessorCount / 2), maxItemsPerTask: 1).ConcurrentScheduler);

    public uint Number => 0;

    public uint VersionMin => 0;

    public uint VersionMax => 0;

    public string Name => "gss";

    /// <summary>False if the cluster has never had a domain.</summary>
    public bool IsOffered => users.Domain.Newest is not null;

    public async ValueTask<RpcAcceptStatus> DispatchAsync(RpcContext call)
    {
        var reader = new XdrReader(call.Arguments.Span);
        var length = reader.ReadOpaque(RpcGssInitRes.TokenBytesMax).Length;
        if (!reader.IsComplete)
        {
            reports.NoteLogon(call.PeerAddress, "", LogonFailure.Malformed);
            return RpcAcceptStatus.GarbageArguments;
        }

        var token = call.Arguments.Slice(sizeof(uint), length);
        expected.NoteArrival(call.PeerAddress);
        var opened = _opening.StartNew(() => users.Tickets.AcceptAsync(token, call.PeerAddress, call.Aborted).AsTask(), call.Aborted);
        Answer(call, await opened.Unwrap());
        return RpcAcceptStatus.Success;
    }

    private void Answer(RpcContext call, TicketLogon logon)
    {
        if (logon is not { User: { } user, Context: { } context })
        {
            reports.NoteLogon(call.PeerAddress, logon.Principal.Length == 0 ? "" : UserName.ForLog(logon.Principal), logon.Failure);
            new RpcGssInitRes { Major = RpcGssInitRes.Failure }.Write(call.Output);
            return;
        }

        GssBodies.SetVerifier(call.Output, context, SequenceWindow.Size);
        var session = new GssSession(context, user, logon.Principal, call.PeerAddress);
        sessions.Add(session);
        reports.NoteLogon(call.PeerAddress, session.Name, LogonFailure.None);
        var handle = BitConverter.GetBytes(session.Handle);
        new RpcGssInitRes { Handle = handle, Window = SequenceWindow.Size, Token = logon.Reply }.Write(call.Output);
    }
}
