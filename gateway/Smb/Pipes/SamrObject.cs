using Gateway.FileSystem.Security;
using Gateway.Protocol.Lsarpc;
using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Pipes;

/// <summary>What a handle of samr stands for.</summary>
internal sealed record SamrObject(SamrKind Kind, Sid Domain, uint RelativeId = 0)
{
    /// <summary>Writes a new handle as the result of a call.</summary>
    public static NtStatus Open(PipeCall call, SamrObject target)
    {
        if (call.Handles.Open(target) is not { } handle) return Refuse(call, NtStatus.InsufficientResources);

        handle.Write(call.Reply);
        return NtStatus.Success;
    }

    /// <summary>Writes the null handle instead.</summary>
    public static NtStatus Refuse(PipeCall call, NtStatus status)
    {
        default(PolicyHandle).Write(call.Reply);
        return status;
    }
}

internal enum SamrKind
{
    Server,
    Domain,
    User,
    Group,
    Alias,
}
