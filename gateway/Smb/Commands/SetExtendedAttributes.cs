using System.Buffers;
using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.Information;

namespace Gateway.Smb.Commands;

/// <summary>SET_INFO of extended attributes: MS-FSCC 2.4.16, MS-FSA 2.1.5.15.5.</summary>
internal static class SetExtendedAttributes
{
    /// <summary>How many attributes one request may have. More would not fit on an inode anyway.</summary>
    private const int CountMax = 8192;

    /// <summary>The characters that a name must not have (MS-FSCC 2.4.16).</summary>
    private static readonly SearchValues<byte> NotInNames = SearchValues.Create(
        [.. Enumerable.Range(0, 0x20).Select(code => (byte)code), .. "\"*+,/:;<=>?[\\]|"u8]);

    /// <summary>True for a well-formed name of an extended attribute.</summary>
    public static bool IsName(ReadOnlySpan<byte> name) => name.Length is > 0 and < byte.MaxValue && !name.ContainsAny(NotInNames);

    public static ValueTask<NtStatus> RunAsync(Open file, ReadOnlySpan<byte> buffer)
    {
        if (!FullEaList.TryParse(buffer, out var list, out _) || list.Count > CountMax) return new(NtStatus.EaListInconsistent);

        var attributes = new List<ExtendedAttribute>(list.Count);
        foreach (var entry in list)
        {
            if ((entry.Flags & ~FileFullEaInformation.NeedEa) != 0) return new(NtStatus.InvalidEaName);

            // An empty value removes the attribute, which an earlier version may have stored under any name.
            if (!entry.Value.IsEmpty && !IsName(entry.Name)) return new(NtStatus.InvalidEaName);
            attributes.Add(new ExtendedAttribute(entry.Flags, entry.Name.ToArray(), entry.Value.ToArray()));
        }

        return SetAsync(file, attributes);
    }

    private static async ValueTask<NtStatus> SetAsync(Open file, List<ExtendedAttribute> attributes)
    {
        var result = await file.Tree.Attributes.SetExtendedAsync(file.File, attributes, file.Caller);
        return result.Status == FileStatus.InvalidArgument ? NtStatus.InvalidEaName : result.Status.ToNtStatus();
    }
}
