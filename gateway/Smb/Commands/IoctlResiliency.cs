using System.Buffers.Binary;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.FileControl;

namespace Gateway.Smb.Commands;

/// <summary>FSCTL_LMR_REQUEST_RESILIENCY (MS-SMB2 3.3.5.15.9): an open outlives its connection, also without a lease or oplock.</summary>
internal static class IoctlResiliency
{
    /// <summary>NETWORK_RESILIENCY_REQUEST, MS-SMB2 2.2.31.3: the timeout in milliseconds, and four reserved bytes.</summary>
    private const int RequestBytes = 8;

    private static readonly TimeSpan TimeoutDefault = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromMinutes(5);

    public static IoctlHandler? Find(FileControlCode code) =>
        code == FileControlCode.RequestResiliency ? static (call, _) => new(Grant(call)) : null;

    private static NtStatus Grant(IoctlCall call)
    {
        if (call.Request.Connection.Dialect < Smb2Dialect.Smb210 || call.Request.Tree.IsWriteOnly) return NtStatus.InvalidDeviceRequest;
        if (call.Input.Length < RequestBytes) return NtStatus.InvalidParameter;

        var timeout = TimeSpan.FromMilliseconds(BinaryPrimitives.ReadUInt32LittleEndian(call.Input.Span));
        if (timeout > TimeoutMax) return NtStatus.InvalidParameter;

        call.Open!.MakeResilient(timeout == TimeSpan.Zero ? TimeoutDefault : timeout, call.Request.Session.Token.User);
        return call.Done();
    }
}
