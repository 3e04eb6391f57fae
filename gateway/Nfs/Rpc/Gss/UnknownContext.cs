using Gateway.Protocol.Wire;

namespace Gateway.Nfs.Rpc.Gss;

/// <summary>Refuses a call whose context is unknown, in place of its program, once its recorded reply is safe (ADR 50).</summary>
internal sealed class UnknownContext(IRpcProgram program) : IRpcProgram
{
    public uint Number => program.Number;

    public uint VersionMin => program.VersionMin;

    public uint VersionMax => program.VersionMax;

    public string Name => program.Name;

    public async ValueTask<RpcAcceptStatus> DispatchAsync(RpcContext call)
    {
        if (await program.KeepReplyAsync(call)) call.Refuse(RpcAuthStatus.GssCredentialProblem);
        else call.Disconnect();
        return RpcAcceptStatus.Success;
    }
}
