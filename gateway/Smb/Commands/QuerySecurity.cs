using System.Buffers.Binary;
using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Security;
using Gateway.Protocol.Smb2;
using Gateway.Smb.Apple;

namespace Gateway.Smb.Commands;

/// <summary>QUERY_INFO of the security descriptor: MS-SMB2 3.3.5.20.3, MS-FSA 2.1.5.14.</summary>
internal static class QuerySecurity
{
    public static async ValueTask<NtStatus> RunAsync(
        SmbRequest request, Open file, uint additionalInformation, int outputBytesMax)
    {
        var wanted = (SecurityInformation)additionalInformation;
        var needed = SecurityAccess.ToRead(wanted);
        if ((file.Access & needed) != needed) return NtStatus.AccessDenied;

        var read = await file.Tree.Security.ReadDescriptorAsync(file.File, request.Aborted);
        if (read.Status != FileStatus.Ok) return read.Status.ToNtStatus();

        var descriptor = WithoutAudit(ClientSids.Show(read.Descriptor!, file.Tree.Sids), wanted);
        if (request.Session.IsApple && request.Tree.Share.HasAppleModes && (wanted & SecurityInformation.Dacl) != 0)
        {
            var described = await file.Tree.Attributes.GetAsync(file.File, request.Aborted);
            if (described.Status != FileStatus.Ok) return described.Status.ToNtStatus();
            descriptor = NfsAccessEntries.Show(descriptor, described.Attributes);
        }

        // A POSIX ACL can have more entries than fit. A client would write a shorter list back.
        if ((wanted & SecurityInformation.Dacl) != 0 && descriptor.Dacl is { IsTooLong: true }) return NtStatus.NotSupported;

        var bytes = descriptor.ToBytes(wanted);
        if (bytes.Length > outputBytesMax)
        {
            // The client never gets a partial descriptor, only the size that it needs.
            var length = new byte[sizeof(uint)];
            BinaryPrimitives.WriteUInt32LittleEndian(length, (uint)bytes.Length);
            request.ErrorData = length;
            return NtStatus.BufferTooSmall;
        }

        bytes.CopyTo(InformationResponse.Begin(request, bytes.Length));
        return InformationResponse.End(request, outputBytesMax);
    }

    /// <summary>
    /// Label, resource attributes and scope are entries of the SACL. A client that requests only these gets no other entries.
    /// </summary>
    private static SecurityDescriptor WithoutAudit(SecurityDescriptor descriptor, SecurityInformation wanted)
    {
        if (descriptor.Sacl is not { } sacl || (wanted & SecurityInformation.Sacl) != 0) return descriptor;

        var entries = new List<AccessControlEntry>();
        foreach (var entry in sacl.Entries)
        {
            if ((wanted & PartOf(entry.Type)) != 0) entries.Add(entry);
        }

        return descriptor with { Sacl = new AccessControlList(entries) };
    }

    private static SecurityInformation PartOf(AceType type) => type switch
    {
        AceType.SystemMandatoryLabel => SecurityInformation.Label,
        AceType.SystemResourceAttribute => SecurityInformation.Attribute,
        AceType.SystemScopedPolicyId => SecurityInformation.Scope,
        _ => SecurityInformation.Sacl,
    };
}
