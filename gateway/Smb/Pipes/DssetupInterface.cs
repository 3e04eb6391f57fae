using Gateway.Protocol.DceRpc;
using Gateway.Protocol.Dssetup;

namespace Gateway.Smb.Pipes;

/// <summary>MS-DSSP. Before Windows looks for users, it asks whether the server has its own or belongs to a domain.</summary>
internal sealed class DssetupInterface(IServerDirectory directory) : IRpcInterface
{
    public DceSyntax Syntax => DssetupProtocol.Syntax;

    public bool AllowsAnonymous => false;

    public ValueTask<DceFaultStatus> CallAsync(PipeCall call, CancellationToken cancellation)
    {
        if (call.Operation != DssetupProtocol.GetPrimaryDomainInformation) return new(DceFaultStatus.OperationRange);
        if (!DssetupProtocol.TryParseRequest(call.Stub.Span, out var level)) return new(DceFaultStatus.BadStubData);

        DssetupProtocol.WriteReply(call.Reply, level, directory.Workgroup, directory.Domain?.DnsName);
        return new(DceFaultStatus.None);
    }
}
