using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Security;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.Information;
using Gateway.Smb.Apple;

namespace Gateway.Smb.Commands;

/// <summary>The initial settings of a new file: the contexts SecD and ExtA (MS-SMB2 3.3.5.9.1 and .2).</summary>
internal static class CreateSettings
{
    public static NtStatus TryRead(
        CreateCall call, out SecurityDescriptor? descriptor, out List<ExtendedAttribute> extendedAttributes)
    {
        descriptor = null;
        extendedAttributes = [];
        if (call.Contexts.SecurityDescriptor is { } security && !SecurityDescriptor.TryParse(security, out descriptor))
            return NtStatus.InvalidParameter;
        if (descriptor is not null)
            descriptor = WithoutMode(call, descriptor);
        if (call.Request.Tree.Share.KeepsAutoInherited)
            descriptor = descriptor?.KeepingAutoInherited();
        if (call.Contexts.ExtendedAttributes is not { } attributes)
            return NtStatus.Success;
        if (!FullEaList.TryParse(attributes, out var list, out _))
            return NtStatus.InvalidParameter;
        foreach (var entry in list)
        {
            if (!SetExtendedAttributes.IsName(entry.Name))
                return NtStatus.InvalidEaName;
            extendedAttributes.Add(new ExtendedAttribute(entry.Flags, entry.Name.ToArray(), entry.Value.ToArray()));
        }

        return NtStatus.Success;
    }

    /// <summary>
    /// The file's attributes, after applying the allocation size requested for a created or overwritten file (AlSi, MS-SMB2 2.2.13.2.3). If
    /// there is not enough space, the open still succeeds, and the write that needs the space fails.
    /// </summary>
    public static async ValueTask<InodeAttributes> AllocateAsync(CreateCall call, OpenResult result)
    {
        if (call.AllocationBytes == 0 || result.Action == OpenAction.Opened || result.Open is not { IsDirectory: false } file)
            return result.Attributes;
        if (await file.Data.AllocateAsync(call.AllocationBytes) != FileStatus.Ok)
            return result.Attributes;
        var described = await file.Attributes.GetAsync();
        return described.Status == FileStatus.Ok ? described.Attributes : result.Attributes;
    }

    /// <summary>A descriptor whose ACL contains only a mode is ignored, so that the file inherits its ACL.</summary>
    private static SecurityDescriptor? WithoutMode(CreateCall call, SecurityDescriptor given)
    {
        if (NfsAccessEntries.AreAll(given, call.Request.Session.IsApple)) return null;
        return call.Request.Session.IsApple ? NfsAccessEntries.Take(given, out _) : given;
    }
}
