using Gateway.Protocol.DceRpc;
using Gateway.Protocol.Lsarpc;
using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Pipes;

/// <summary>The Local Security Authority, MS-LSAT 3.1.4 and a little of MS-LSAD: names for the SIDs of permissions.</summary>
internal sealed class LsarpcInterface(IServerDirectory directory) : IRpcInterface
{
    /// <summary>What every handle of this interface stands for.</summary>
    private static readonly object Policy = new();

    public DceSyntax Syntax => LsarpcProtocol.Syntax;

    public bool AllowsAnonymous => false;

    public async ValueTask<DceFaultStatus> CallAsync(PipeCall call, CancellationToken cancellation)
    {
        var operation = (LsarpcOperation)call.Operation;
        if (operation is not (LsarpcOperation.LookupSids or LsarpcOperation.LookupSids2
            or LsarpcOperation.LookupNames or LsarpcOperation.LookupNames2 or LsarpcOperation.LookupNames3))
        {
            return CallPolicy(call, operation);
        }

        var lookups = new LsarpcLookups(directory, Policy);
        return operation is LsarpcOperation.LookupSids or LsarpcOperation.LookupSids2
            ? await lookups.FindSidsAsync(call, operation, cancellation)
            : await lookups.FindNamesAsync(call, operation, cancellation);
    }

    private DceFaultStatus CallPolicy(PipeCall call, LsarpcOperation operation) => operation switch
    {
        LsarpcOperation.Close => Close(call),
        LsarpcOperation.OpenPolicy => OpenPolicy(call, named: false),
        LsarpcOperation.OpenPolicy2 => OpenPolicy(call, named: true),
        LsarpcOperation.QueryInformationPolicy or LsarpcOperation.QueryInformationPolicy2 => QueryPolicy(call),
        LsarpcOperation.GetUserName => GetUserName(call),
        _ => DceFaultStatus.OperationRange,
    };

    private static DceFaultStatus Close(PipeCall call)
    {
        var reader = new NdrReader(call.Stub.Span);
        var handle = PolicyHandle.Read(ref reader);
        if (!reader.Intact) return DceFaultStatus.BadStubData;
        if (!call.Handles.Close(handle)) return DceFaultStatus.ContextMismatch;

        default(PolicyHandle).Write(call.Reply);
        return Done(call, NtStatus.Success);
    }

    private static DceFaultStatus OpenPolicy(PipeCall call, bool named)
    {
        if (!OpenPolicyRequest.TryParse(call.Stub.Span, named, out _)) return DceFaultStatus.BadStubData;

        // The requested access is ignored, because all operations are read-only.
        var handle = call.Handles.Open(Policy);
        (handle ?? default).Write(call.Reply);
        return Done(call, handle is null ? NtStatus.InsufficientResources : NtStatus.Success);
    }

    private DceFaultStatus QueryPolicy(PipeCall call)
    {
        if (!PolicyInformation.TryParseRequest(call.Stub.Span, out var policy, out var level)) return DceFaultStatus.BadStubData;
        if (call.Handles.Find(policy) != Policy) return DceFaultStatus.ContextMismatch;
        if (!PolicyInformation.IsKnown(level))
        {
            call.Reply.WritePointer(false);
            return Done(call, NtStatus.InvalidParameter);
        }

        var asked = (PolicyInformationClass)level;
        var isAccounts = asked == PolicyInformationClass.AccountDomain;
        new PolicyInformation(
            asked,
            isAccounts ? directory.ServerName : directory.Workgroup,
            isAccounts ? directory.Sids.Domain.ToBytes() : directory.Domain?.Ids.Domain.ToBytes(),
            directory.Domain?.DnsName ?? "").Write(call.Reply);
        return Done(call, NtStatus.Success);
    }

    private DceFaultStatus GetUserName(PipeCall call)
    {
        if (!GetUserNameRequest.TryParse(call.Stub.Span, out var request)) return DceFaultStatus.BadStubData;

        if (call.Caller.UserName.Split('\\') is [var domain, var account]) request.WriteReply(call.Reply, account, domain);
        else request.WriteReply(call.Reply, call.Caller.UserName, directory.ServerName);
        return Done(call, NtStatus.Success);
    }

    public static DceFaultStatus Done(PipeCall call, NtStatus status)
    {
        call.Reply.WriteUInt32((uint)status);
        return DceFaultStatus.None;
    }
}
