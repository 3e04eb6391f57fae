using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Commands;

/// <summary>The checks that READ and WRITE share, before they access the file (MS-SMB2 3.3.5.12, 3.3.5.13).</summary>
internal static class TransferChecks
{
    /// <summary>InvalidParameter for a length beyond the negotiated size or the credit charge, and for a channel other than TCP.</summary>
    public static NtStatus Check(SmbRequest request, long bytes, uint channel)
    {
        if (bytes > request.Connection.Negotiation.TransferBytesMax) return NtStatus.InvalidParameter;

        // In older dialects this field is reserved, and is ignored.
        if (channel != 0 && request.Connection.Dialect >= Smb2Dialect.Smb300) return NtStatus.InvalidParameter;

        return request.CheckCredits(bytes);
    }

    /// <summary>Offsets are signed, and so is the end of the range.</summary>
    public static bool IsRange(ulong offset, long bytes) => offset <= (ulong)(long.MaxValue - bytes);
}
