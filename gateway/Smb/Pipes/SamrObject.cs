using Gateway.FileSystem.Security;
using Gateway.Protocol.Lsarpc;
using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Pipes;

/// <summary>What a handle of samr stands for.</summary>
internal sealed record SamrObject(SamrKind Kind, Sid Domain, uint RelativeId = 0)
{
    private static readonly SecurityDescriptor ReadOnly = new()
    {
        Owner = WellKnownSids.Administrators,
        Group = WellKnownSids.Administrators,
        Dacl = new(new AccessControlEntry(AceType.AccessAllowed, default, AccessMask.ReadControl, WellKnownSids.Everyone)),
    };

    /// <summary>That of every object: nobody may change it. Windows reads it whenever it describes a user.</summary>
    public static byte[] DescriptorOf(uint parts) => ReadOnly.ToBytes((SecurityInformation)parts & SecurityInformation.All);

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
