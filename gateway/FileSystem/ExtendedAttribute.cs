namespace Gateway.FileSystem;

/// <summary>
/// An extended attribute (MS-FSCC 2.4.16). Names have 1 to 255 bytes and are compared ignoring ASCII case; the first spelling is kept.
/// Setting an empty value removes the attribute.
/// </summary>
public sealed record ExtendedAttribute(byte Flags, ReadOnlyMemory<byte> Name, ReadOnlyMemory<byte> Value);

/// <summary>A change of one extended attribute as POSIX clients make it: the case of the name counts, and a value may be empty.</summary>
/// <param name="Value">Null removes it.</param>
/// <param name="Exists">Whether it must exist before, or must not; null for either.</param>
public readonly record struct ExtendedAttributeChange(byte[] Name, byte[]? Value, bool? Exists);

public readonly record struct ExtendedAttributesResult(FileStatus Status, IReadOnlyList<ExtendedAttribute> Attributes);
