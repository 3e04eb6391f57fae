using Gateway.FileSystem.Security;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.Information;

namespace Gateway.Smb.Commands;

/// <summary>The file information classes that can be queried, and the rights and buffer that each needs.</summary>
internal static class QueryFileClasses
{
    /// <summary>A length field and the single character that ends the C structure, padded.</summary>
    private const int NameLeastBytes = 8;

    /// <summary>As <see cref="NameLeastBytes"/>, with the classes in front.</summary>
    private const int AllLeastBytes = 104;

    /// <summary>A stream's entry, with its one character and padding.</summary>
    private const int StreamLeastBytes = 32;

    public static NtStatus Check(
        SmbRequest request, FileInformationClass informationClass, AccessMask granted, int outputBytesMax)
    {
        var least = LeastBytes(informationClass);
        if (least == 0) return NtStatus.InvalidInfoClass;

        // MS-SMB2 3.3.5.20.1: the class was introduced in 3.1.1.
        if (informationClass == FileInformationClass.NormalizedName && request.Connection.Dialect != Smb2Dialect.Smb311)
            return NtStatus.NotSupported;
        if (NeedsReadAttributes(informationClass) && (granted & AccessMask.ReadAttributes) == 0) return NtStatus.AccessDenied;
        return outputBytesMax < least ? NtStatus.InfoLengthMismatch : NtStatus.Success;
    }

    /// <summary>The minimum buffer size; zero for a class that cannot be queried.</summary>
    public static int LeastBytes(FileInformationClass informationClass) => informationClass switch
    {
        FileInformationClass.Basic => FileBasicInformation.Bytes,
        FileInformationClass.Standard => FileStandardInformation.Bytes,
        FileInformationClass.Internal or FileInformationClass.Position => FileScalarInformation.LongBytes,
        FileInformationClass.Ea or FileInformationClass.Access or FileInformationClass.Mode or FileInformationClass.Alignment =>
            FileScalarInformation.ShortBytes,
        FileInformationClass.All => AllLeastBytes,
        FileInformationClass.Name or FileInformationClass.AlternateName or FileInformationClass.NormalizedName => NameLeastBytes,
        FileInformationClass.Stream => StreamLeastBytes,
        FileInformationClass.Compression => FileCompressionInformation.Bytes,
        FileInformationClass.NetworkOpen => OpenAttributes.NetworkOpenBytes,
        FileInformationClass.AttributeTag => FileAttributeTagInformation.Bytes,
        FileInformationClass.StandardLink => FileStandardLinkInformation.Bytes,
        FileInformationClass.Id => FileIdInformation.Bytes,
        _ => 0,
    };

    public static bool HasName(FileInformationClass informationClass) => informationClass
        is FileInformationClass.All
        or FileInformationClass.Name
        or FileInformationClass.AlternateName
        or FileInformationClass.NormalizedName;

    private static bool NeedsReadAttributes(FileInformationClass informationClass) => informationClass
        is FileInformationClass.Basic
        or FileInformationClass.All
        or FileInformationClass.NetworkOpen
        or FileInformationClass.AttributeTag;
}
