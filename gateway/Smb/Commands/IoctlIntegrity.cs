using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Security;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.FileControl;

namespace Gateway.Smb.Commands;

/// <summary>
/// FSCTLs about checksums. Before Windows clones blocks, it gives the target the setting of the source. The volume verifies all data
/// anyway: the setting is only what the client reads back.
/// </summary>
internal static class IoctlIntegrity
{
    public static IoctlHandler? Find(FileControlCode code) => code switch
    {
        FileControlCode.GetIntegrityInformation => GetAsync,
        FileControlCode.SetIntegrityInformation or FileControlCode.SetIntegrityInformationEx => SetAsync,
        _ => null,
    };

    private static async ValueTask<NtStatus> GetAsync(IoctlCall call, Open file)
    {
        if (call.OutputMax < IntegrityInformation.Bytes) return NtStatus.InvalidParameter;

        var described = await file.Attributes.GetAsync();
        if (described.Status != FileStatus.Ok) return described.Status.ToNtStatus();

        var hasChecksums = (described.Attributes.Dos & DosAttributes.Integrity) != 0;
        new IntegrityInformation(SmbAttributes.ClusterBytes, hasChecksums, file.Attributes.IsEnforcementOff)
            .Write(call.Reserve(IntegrityInformation.Bytes));
        return NtStatus.Success;
    }

    /// <summary>MS-FSA 2.1.5.10.33 and 2.1.5.10.34. Corrupt data is never returned, whatever the client asks for.</summary>
    private static async ValueTask<NtStatus> SetAsync(IoctlCall call, Open file)
    {
        if ((file.Access & (AccessMask.WriteData | AccessMask.WriteAttributes)) == 0) return NtStatus.AccessDenied;
        if (!IntegrityRequest.TryParse(call.Input.Span, call.Code == FileControlCode.SetIntegrityInformationEx, out var asked))
            return NtStatus.InvalidParameter;

        var described = await file.Attributes.GetAsync();
        if (described.Status != FileStatus.Ok) return described.Status.ToNtStatus();

        var dos = described.Attributes.Dos;
        var hasChecksums = asked.HasChecksums ?? (dos & DosAttributes.Integrity) != 0;
        if (asked.IsEnforcementOff && !hasChecksums) return NtStatus.InvalidParameter;

        var wanted = hasChecksums ? dos | DosAttributes.Integrity : dos & ~DosAttributes.Integrity;
        var status = wanted == dos ? FileStatus.Ok : await file.Attributes.SetAsync(new AttributeChanges { Dos = wanted });
        if (status != FileStatus.Ok) return status.ToNtStatus();

        file.Attributes.SetEnforcementOff(asked.IsEnforcementOff);
        return call.Done();
    }
}
