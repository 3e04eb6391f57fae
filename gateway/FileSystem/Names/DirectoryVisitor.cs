using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Names;

/// <summary>Receives the entries of a directory one by one.</summary>
/// <remarks>
/// Called while a snapshot is open: encode the entry at once, and keep no reference to it. If the whole call fails afterwards, the encoded
/// entries must be discarded.
/// </remarks>
public abstract class DirectoryVisitor
{
    /// <summary>
    /// True when the visitor wants <see cref="DirectoryEntry.Attributes"/>, which cost a read per entry.
    /// </summary>
    public abstract bool WantsAttributes { get; }

    /// <summary>
    /// The user for whom <see cref="DirectoryEntry.IsReadable"/> is computed; null to skip that. It costs a read per entry, and another one
    /// where a descriptor is stored.
    /// </summary>
    public virtual SecurityToken? Reader => null;

    /// <summary>
    /// Called before the first entry of each call. Returns the cookie before which the listing ends. A visitor whose client may change the
    /// directory between its calls returns what was proposed to the first one. Otherwise it could list for ever.
    /// </summary>
    /// <param name="proposed">The end for a listing that begins now.</param>
    public virtual ulong ChooseEnd(ulong proposed) => ulong.MaxValue;

    /// <summary>Takes an entry. False when it no longer fits; it then does not count as read.</summary>
    public abstract bool Visit(in DirectoryEntry entry);
}

/// <summary>One entry of a directory.</summary>
public readonly ref struct DirectoryEntry()
{
    public required ReadOnlySpan<byte> Name { get; init; }

    public required ulong FileId { get; init; }

    public required InodeType Type { get; init; }

    /// <summary>The position after this entry. A listing can resume here, regardless of concurrent changes.</summary>
    public required ulong Cookie { get; init; }

    /// <summary>The visitor's <see cref="DirectoryVisitor.Reader"/>, if there is one, may read the inode.</summary>
    public bool IsReadable { get; init; } = true;

    /// <summary>Null unless wanted.</summary>
    public InodeAttributes? Attributes { get; init; }
}
