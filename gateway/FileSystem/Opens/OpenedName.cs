namespace Gateway.FileSystem.Opens;

/// <summary>
/// A name by which a file was opened. Its opens share it, so that a rename moves all of them. Deletion applies to a name, because the file
/// may have others (MS-FSA 2.1.1.5, Link.IsDeleted).
/// </summary>
internal sealed class OpenedName(InodeId directory, byte[] name)
{
    /// <summary>Directory and name change atomically.</summary>
    public Place Place { get; set; } = new(directory, name);

    /// <summary>The number of opens by this name, of any stream of the file.</summary>
    public int Opens { get; set; }

    /// <summary>Closes that are in progress. They keep this object in the table, but do not delay the removal of the name.</summary>
    public int Uses { get; set; }

    /// <summary>The name is removed with its last open, and can no longer be opened.</summary>
    public bool DeletePending { get; set; }

    /// <summary>The origin of the deletion. The last open, whose close performs it, may belong to another user.</summary>
    public Origin? DeletedBy { get; set; }

    /// <summary>Completes when the name has been removed. Not null while the last close removes it.</summary>
    public Task? Removal { get; set; }
}

internal sealed record Place(InodeId Directory, byte[] Name)
{
    public bool Is(InodeId directory, ReadOnlySpan<byte> name) =>
        Directory == directory && Name.AsSpan().SequenceEqual(name);
}
