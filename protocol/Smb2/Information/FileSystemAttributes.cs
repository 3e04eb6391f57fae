namespace Gateway.Protocol.Smb2.Information;

/// <summary>FileSystemAttributes of FileFsAttributeInformation, MS-FSCC 2.5.1.</summary>
[Flags]
public enum FileSystemAttributes : uint
{
    None = 0,
    CaseSensitiveSearch = 0x1,
    CasePreservedNames = 0x2,
    UnicodeOnDisk = 0x4,
    PersistentAcls = 0x8,
    SupportsSparseFiles = 0x40,
    SupportsReparsePoints = 0x80,
    SupportsObjectIds = 0x10000,
    NamedStreams = 0x40000,
    ReadOnlyVolume = 0x80000,
    SupportsHardLinks = 0x400000,
    SupportsExtendedAttributes = 0x800000,
    SupportIntegrityStreams = 0x4000000,
    SupportsBlockRefcounting = 0x8000000,
}
