using Gateway.FileSystem.Security;
using Gateway.Protocol.DceRpc;
using Gateway.Protocol.Lsarpc;
using Gateway.Protocol.Samr;
using Gateway.Protocol.Smb2;
using static Gateway.Protocol.Samr.SamrOperation;

namespace Gateway.Smb.Pipes;

/// <summary>The Security Account Manager, MS-SAMR 3.1.5, read-only: the users and groups that the Security tab of Windows offers.</summary>
/// <remarks>This class has the handles of server and domains. <see cref="SamrLists"/> and <see cref="SamrAccounts"/> do the rest.</remarks>
internal sealed class SamrInterface(IServerDirectory directory) : IRpcInterface
{
    public DceSyntax Syntax => SamrProtocol.Syntax;

    public bool AllowsAnonymous => false;

    public async ValueTask<DceFaultStatus> CallAsync(PipeCall call, CancellationToken cancellation)
    {
        var operation = (SamrOperation)call.Operation;
        if (SamrProtocol.Modifies(call.Operation)) return DceFaultStatus.AccessDenied;
        if (!Enum.IsDefined(operation)) return DceFaultStatus.OperationRange;
        if (!SamrRequest.TryParse(operation, call.Stub.Span, out var request)) return DceFaultStatus.BadStubData;

        NtStatus? status;
        if (operation is Connect or Connect2 or Connect4 or Connect5)
        {
            if (operation == Connect5) SamrReplies.WriteRevision(call.Reply);
            status = SamrObject.Open(call, new SamrObject(SamrKind.Server, WellKnownSids.Nobody));
        }
        else
        {
            status = call.Handles.Find(request.Handle) is SamrObject target ? await RunAsync(call, request, target, cancellation) : null;
        }

        if (status is null) return DceFaultStatus.ContextMismatch;

        call.Reply.WriteUInt32((uint)status);
        return DceFaultStatus.None;
    }

    private static NtStatus? RunOnServer(PipeCall call, SamrRequest request, SamrDomain[] domains)
    {
        switch ((SamrOperation)call.Operation)
        {
            case EnumerateDomains:
                return SamrLists.Enumerate(call, request, domains.Select((domain, index) => new SamrEntry((uint)index, domain.Name)));
            case LookupDomain:
                var named = Array.Find(domains, domain => domain.Name.Equals(request.Names[0], StringComparison.OrdinalIgnoreCase));
                SamrReplies.WriteSid(call.Reply, named?.Sid.ToBytes());
                return named is null ? NtStatus.NoSuchDomain : NtStatus.Success;
            case OpenDomain:
                var found = Array.Find(domains, domain => domain.Sid.ToBytes().AsSpan().SequenceEqual(request.Sids[0]));
                return found is null
                    ? SamrObject.Refuse(call, NtStatus.NoSuchDomain)
                    : SamrObject.Open(call, new SamrObject(SamrKind.Domain, found.Sid));
            default:
                return null;
        }
    }

    /// <summary>Null if the operation is not one for this kind of handle.</summary>
    private async ValueTask<NtStatus?> RunAsync(PipeCall call, SamrRequest request, SamrObject target, CancellationToken cancellation)
    {
        switch ((SamrOperation)call.Operation)
        {
            case CloseHandle:
                call.Handles.Close(request.Handle);
                default(PolicyHandle).Write(call.Reply);
                return NtStatus.Success;
            case QuerySecurityObject:
                SamrReplies.WriteDescriptor(call.Reply, SamrObject.DescriptorOf(request.Filter));
                return NtStatus.Success;
            case RidToSid when target.Kind != SamrKind.Server:
                SamrReplies.WriteSid(call.Reply, target.Domain.With(request.RelativeIds[0]).ToBytes());
                return NtStatus.Success;
        }

        var names = await directory.GetAccountsAsync(cancellation);
        if (target.Kind == SamrKind.Server) return RunOnServer(call, request, [names.Own, names.Builtin]);

        var domain = target.Domain.Equals(names.Own.Sid) ? names.Own : names.Builtin;
        return target.Kind == SamrKind.Domain
            ? SamrLists.Run(call, request, domain) ?? SamrAccounts.RunOnDomain(call, request, domain)
            : SamrAccounts.Run(call, request, domain, target);
    }
}
