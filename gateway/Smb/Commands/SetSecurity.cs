using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Security;
using Gateway.Protocol.Smb2;
using Gateway.Smb.Apple;

namespace Gateway.Smb.Commands;

/// <summary>SET_INFO of the security descriptor: MS-SMB2 3.3.5.21.3, MS-FSA 2.1.5.17.</summary>
internal static class SetSecurity
{
    public static ValueTask<NtStatus> RunAsync(
        SmbRequest request, Open file, uint additionalInformation, ReadOnlySpan<byte> buffer)
    {
        var parts = (SecurityInformation)additionalInformation;
        var needed = SecurityAccess.ToSet(parts);
        if ((file.Access & needed) != needed) return new(NtStatus.AccessDenied);
        if (!SecurityDescriptor.TryParse(buffer, out var given)) return new(NtStatus.InvalidSecurityDescriptor);

        if (request.Tree.Share.KeepsAutoInherited) given = given.KeepingAutoInherited();
        var takesOwner = (parts & SecurityInformation.Owner) != 0 && given.Owner is not null;
        if (takesOwner && !AccessCheck.AllowsOwner(given.Owner!, file.Token)) return new(NtStatus.InvalidOwner);
        if ((parts & SecurityInformation.Dacl) == 0) return SetAsync(request, file, given, parts);

        if (NfsAccessEntries.AreAll(given, request.Session.IsApple)) parts &= ~SecurityInformation.Dacl;

        // Linux with the mount option modefromsid keeps such entries in the ACL, beside others.
        uint? mode = null;
        if (request.Session.IsApple) given = NfsAccessEntries.Take(given, out mode);
        return mode is { } bits ? SetWithModeAsync(request, file, given, parts, bits) : SetAsync(request, file, given, parts);
    }

    /// <summary>
    /// macOS sets a mode by sending back the ACL that it has read, with an entry for the mode. It does so after every create, which is
    /// indistinguishable from a chmod. So a mode never replaces a stored ACL.
    /// </summary>
    private static async ValueTask<NtStatus> SetWithModeAsync(
        SmbRequest request, Open file, SecurityDescriptor given, SecurityInformation parts, uint mode)
    {
        var described = await file.Tree.Attributes.GetAsync(file.File, request.Aborted);
        if (described.Status != FileStatus.Ok) return described.Status.ToNtStatus();
        var read = await file.Tree.Security.ReadDescriptorAsync(file.File, request.Aborted);
        if (read.Descriptor is not { } present) return read.Status.ToNtStatus();

        if (Equals(given.Dacl, ClientSids.Show(present, file.Tree.Sids).Dacl) && !described.Attributes.HasDescriptor)
            parts &= ~SecurityInformation.Dacl;
        var status = await SetAsync(request, file, given, parts);
        var setsMode = request.Tree.Share.HasAppleModes && !described.Attributes.HasDescriptor && mode != described.Attributes.Mode;
        return status == NtStatus.Success && setsMode
            ? (await file.Attributes.SetAsync(new AttributeChanges { Mode = mode }, request.Aborted)).ToNtStatus()
            : status;
    }

    private static async ValueTask<NtStatus> SetAsync(
        SmbRequest request, Open file, SecurityDescriptor given, SecurityInformation parts)
    {
        // Storing an ACL that was synthesized from permission bits would turn them into a real ACL.
        if ((parts & SecurityInformation.All) == 0) return NtStatus.Success;

        var read = await file.Tree.Security.ReadDescriptorAsync(file.File, request.Aborted);
        if (read.Status != FileStatus.Ok) return read.Status.ToNtStatus();

        var merged = read.Descriptor!.With(ClientSids.Take(given, read.Descriptor, file.Token), parts);
        return (await file.Tree.Security.SetDescriptorAsync(file.File, merged, file.Caller, request.Aborted)).Status.ToNtStatus();
    }
}
