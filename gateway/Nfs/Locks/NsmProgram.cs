using Gateway.FileSystem;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Nsm;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.Locks;

/// <summary>The Network Status Monitor, XNFS chapter 11: receives restart notifications, and frees the locks of those hosts.</summary>
/// <remarks>
/// We monitor hosts for our own lock manager only, so registrations are refused, as any statd refuses remote ones. Hosts notify by
/// datagram, so this program is served over UDP too. Threading: any.
/// </remarks>
internal sealed class NsmProgram(LockVolumes volumes) : IRpcProgram
{
    private const int ReservedPortMax = 1023;

    public uint Number => NsmProtocol.Program;

    public uint VersionMin => NsmProtocol.Version;

    public uint VersionMax => NsmProtocol.Version;

    public string Name => "nsm";

    public bool TakesDatagrams => true;

    public ValueTask<RpcAcceptStatus> DispatchAsync(RpcContext call)
    {
        var arguments = call.Arguments.Span;
        switch ((NsmProcedure)call.Procedure)
        {
            case NsmProcedure.Null:
                return new(RpcAcceptStatus.Success);

            case NsmProcedure.Stat:
                if (!NsmNameArgs.TryParse(arguments, out _)) return new(RpcAcceptStatus.GarbageArguments);
                new NsmStatusResult(NsmOutcome.Success, volumes.State).Write(call.Output);
                return new(RpcAcceptStatus.Success);

            case NsmProcedure.Monitor:
                if (!NsmMonitorArgs.TryParse(arguments, withPrivate: true, out _)) return new(RpcAcceptStatus.GarbageArguments);
                new NsmStatusResult(NsmOutcome.Failure, volumes.State).Write(call.Output);
                return new(RpcAcceptStatus.Success);

            case NsmProcedure.Unmonitor:
                return new(WriteState(call, NsmMonitorArgs.TryParse(arguments, withPrivate: false, out _)));

            case NsmProcedure.UnmonitorAll:
                return new(WriteState(call, NsmCallbackArgs.TryParse(arguments, out _)));

            case NsmProcedure.Notify:
                return NotifyAsync(call);

            // SM_SIMU_CRASH is not accepted from other hosts.
            default:
                return new(RpcAcceptStatus.ProcedureUnavailable);
        }
    }

    private RpcAcceptStatus WriteState(RpcContext call, bool parsed)
    {
        if (!parsed) return RpcAcceptStatus.GarbageArguments;

        new NsmStateResult(volumes.State).Write(call.Output);
        return RpcAcceptStatus.Success;
    }

    private ValueTask<RpcAcceptStatus> NotifyAsync(RpcContext call) =>
        NsmChangeArgs.TryParse(call.Arguments.Span, out var args)
            ? NotifyAsync(call, args.Name.ToArray(), args.State)
            : new(RpcAcceptStatus.GarbageArguments);

    private async ValueTask<RpcAcceptStatus> NotifyAsync(RpcContext call, byte[] name, int state)
    {
        var isPrivileged = call.Peer.Port is > 0 and <= ReservedPortMax;
        var status = await volumes.RestartedAsync(call.Peer, name, state, isPrivileged);

        // The notification has no result. Without a reply the host repeats it, as intended.
        if (status != FileStatus.Ok) call.Drop();
        return RpcAcceptStatus.Success;
    }
}
