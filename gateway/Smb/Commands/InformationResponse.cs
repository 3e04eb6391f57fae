using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Commands;

/// <summary>The response of a QUERY_INFO, truncated to the client's buffer size (MS-SMB2 3.3.5.20).</summary>
internal static class InformationResponse
{
    /// <summary>The largest buffer that a request may ask for: the negotiated MaxTransactSize.</summary>
    public static uint BytesMax(SmbRequest request) =>
        (uint)(request.Connection.IsMultiCredit ? SmbLimits.TransferBytesMax : SmbLimits.CreditBytes);

    /// <summary>A zeroed buffer for the information, after the response header.</summary>
    public static Span<byte> Begin(SmbRequest request, int bytes)
    {
        request.Response.Reset();
        return request.Response.Reserve(QueryResponse.BodyBytes + bytes)[QueryResponse.BodyBytes..];
    }

    /// <summary>Completes the response. Data that does not fit is truncated, and the status says so.</summary>
    public static NtStatus End(SmbRequest request, int outputBytesMax)
    {
        var bytes = request.Response.Length - QueryResponse.BodyBytes;
        var isCut = bytes > outputBytesMax;
        if (isCut) request.Response.Truncate(QueryResponse.BodyBytes + outputBytesMax);
        QueryResponse.WriteHead(request.Response.Written, Math.Min(bytes, outputBytesMax));
        return isCut ? NtStatus.BufferOverflow : NtStatus.Success;
    }
}
