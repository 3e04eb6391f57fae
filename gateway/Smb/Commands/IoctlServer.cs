using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.FileControl;
using Gateway.Smb.Connections;
using Gateway.Telemetry.Metrics;

namespace Gateway.Smb.Commands;

/// <summary>FSCTLs about the connection and the server.</summary>
internal static class IoctlServer
{
    public static Func<IoctlCall, NtStatus>? Find(FileControlCode code) => code switch
    {
        FileControlCode.ValidateNegotiate => ValidateNegotiate,
        FileControlCode.QueryNetworkInterfaces => QueryNetworkInterfaces,
        FileControlCode.DfsGetReferrals => GetReferrals,
        FileControlCode.DfsGetReferralsEx => GetReferralsExtended,
        _ => null,
    };

    /// <summary>
    /// MS-SMB2 3.3.5.15.12: a difference means that the negotiation was tampered with. Then nothing on this connection can be trusted.
    /// </summary>
    private static NtStatus ValidateNegotiate(IoctlCall call)
    {
        if (call.OutputMax < ValidateNegotiateResponse.Bytes)
        {
            call.Request.IsDropped = true;
            call.Request.Connection.Violate("a VALIDATE_NEGOTIATE_INFO whose output buffer is too small");
            return NtStatus.BufferTooSmall;
        }

        if (!ValidateNegotiateRequest.TryParse(call.Input.Span, out var asked)) return NtStatus.InvalidParameter;

        var dialects = new Smb2Dialect[asked.DialectCount];
        for (var index = 0; index < dialects.Length; index++) dialects[index] = asked.Dialect(index);

        var connection = call.Request.Connection;
        var negotiated = connection.Negotiation;
        if (!negotiated.Matches(asked.Capabilities, asked.ClientGuid, asked.SecurityMode, dialects))
        {
            call.Request.IsDropped = true;
            call.Request.Server.ReportRefusal(connection, SmbRefusal.Downgraded);
            connection.Violate("a VALIDATE_NEGOTIATE_INFO that does not match the negotiation");
            return NtStatus.AccessDenied;
        }

        new ValidateNegotiateResponse(
            negotiated.ServerCapabilities, call.Request.Server.Options.ServerGuid, negotiated.ServerSecurityMode, negotiated.Dialect)
            .Write(call.Reserve(ValidateNegotiateResponse.Bytes));
        return NtStatus.Success;
    }

    /// <summary>MS-SMB2 3.3.5.15.11.</summary>
    private static NtStatus QueryNetworkInterfaces(IoctlCall call)
    {
        if (!call.Request.Server.Options.OffersChannels) return NtStatus.NotSupported;

        var interfaces = ChannelAddresses.List(call.Request.Server.ListenAddress, call.Request.Connection.Local.Address);
        var fitting = Math.Min(interfaces.Count, call.OutputMax / NetworkInterfaceAddress.Bytes);
        if (fitting == 0 && interfaces.Count > 0) return NtStatus.BufferTooSmall;

        var output = call.Reserve(fitting * NetworkInterfaceAddress.Bytes);
        for (var index = 0; index < fitting; index++)
        {
            interfaces[index].Write(
                output[(index * NetworkInterfaceAddress.Bytes)..], last: index == fitting - 1);
        }

        return fitting < interfaces.Count ? NtStatus.BufferOverflow : NtStatus.Success;
    }

    /// <summary>MS-SMB2 3.3.5.15.2: DFS is not supported.</summary>
    private static NtStatus GetReferrals(IoctlCall call)
    {
        if (!call.Request.Tree.IsPipe) return NtStatus.InvalidDeviceRequest;
        return ReferralRequest.TryParse(call.Input.Span, out _) ? NtStatus.FsDriverRequired : NtStatus.InvalidParameter;
    }

    private static NtStatus GetReferralsExtended(IoctlCall call)
    {
        if (!call.Request.Tree.IsPipe) return NtStatus.InvalidDeviceRequest;
        return ReferralRequest.TryParseExtended(call.Input.Span, out _) ? NtStatus.FsDriverRequired : NtStatus.InvalidParameter;
    }
}
