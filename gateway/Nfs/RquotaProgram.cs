using Gateway.FileSystem;
using Gateway.FileSystem.Tables;
using Gateway.Nfs.Exports;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Rquota;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs;

/// <summary>Serves quota(1). Users may query themselves and their groups; root may query all.</summary>
internal sealed class RquotaProgram(ExportTable exports, TimeProvider time) : IRpcProgram
{
    private const uint BlockBytesMin = 1024;
    private const uint BlockBytesMax = 1 << 30;

    public uint Number => RquotaProtocol.Program;

    public uint VersionMin => RquotaProtocol.Version1;

    public uint VersionMax => RquotaProtocol.Version2;

    public string Name => "rquota";

    public bool TakesDatagrams => true;

    public ValueTask<RpcAcceptStatus> DispatchAsync(RpcContext call)
    {
        var procedure = (RquotaProcedure)call.Procedure;
        if (procedure == RquotaProcedure.Null) return new(RpcAcceptStatus.Success);
        if (procedure > RquotaProcedure.GetActiveQuota) return new(RpcAcceptStatus.ProcedureUnavailable);
        if (!GetQuotaArgs.TryParse(call.Arguments.Span, call.Version, out var args)) return new(RpcAcceptStatus.GarbageArguments);

        Answer(call, args).Write(call.Output);
        return new(RpcAcceptStatus.Success);
    }

    private static bool MayAsk(in Caller caller, in GetQuotaArgs args) =>
        caller.IsRoot || (args.Type == RquotaType.User ? caller.Uid == args.Id : caller.IsMember(args.Id));

    private GetQuotaResult Answer(RpcContext call, in GetQuotaArgs args)
    {
        if (args.Type > RquotaType.Group || !ExportPath.TrySplit(args.Path, out var path)) return new(RquotaStatus.NoQuota);
        if (exports.Find(call, path, out _) is not { } export) return new(RquotaStatus.NoQuota);

        // The port is not checked: quota(1) runs without privileges.
        if (export.Find(call.Peer) is not { } client || !export.Protection.Accepts(call) || !MayAsk(client.ToCaller(call), args))
            return new(RquotaStatus.NotPermitted);

        var account = export.Tree.Quotas.Get(new AccountId(args.Type == RquotaType.User ? QuotaKind.User : QuotaKind.Group, args.Id));
        if (!account.IsLimited) return new(RquotaStatus.NoQuota);

        var largest = Int128.Max(account.Bytes.Used, Math.Max(account.Bytes.Soft, account.Bytes.Hard));
        var block = BlockBytesMin;
        while (largest / block >= int.MaxValue && block < BlockBytesMax) block *= 2;
        return new GetQuotaResult(RquotaStatus.Ok, block, UsageOf(account.Bytes, block), UsageOf(account.Files, 1));
    }

    private RquotaUsage UsageOf(in Allowance allowance, uint unit)
    {
        var left = allowance.GraceEnds - time.GetUtcNow() ?? TimeSpan.Zero;
        return new RquotaUsage(
            Units(allowance.Hard), Units(allowance.Soft), Units(allowance.Used), int.CreateSaturating(left.TotalSeconds));

        uint Units(Int128 amount) => uint.CreateSaturating((amount + unit - 1) / unit);
    }
}
