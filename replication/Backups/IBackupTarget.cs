namespace Gateway.Replication.Backups;

/// <summary>Where a backup is stored: objects by name, with slashes between the parts of a name.</summary>
/// <remarks>
/// Any thread. Failures throw <see cref="BackupException"/>, and a write that has failed may still take effect later. A write that has
/// completed is durable, and in every later listing.
/// </remarks>
public interface IBackupTarget
{
    /// <summary>For messages.</summary>
    string Location { get; }

    /// <summary>What the calls so far have shown.</summary>
    VersionAccess VersionAccess => VersionAccess.Sufficient;

    /// <summary>Stores a whole object or nothing. A name is written with one content only.</summary>
    Task PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellation);

    /// <summary>The same for a pack that may take the <see cref="TargetRoom.ReserveBytes"/>.</summary>
    Task PutInReserveAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellation) =>
        PutAsync(name, content, cancellation);

    /// <summary>Null if the target does not tell.</summary>
    Task<TargetRoom?> FindRoomAsync(CancellationToken cancellation) => Task.FromResult<TargetRoom?>(null);

    /// <summary>Reads a range, which ends early with the object. Null if there is no such object.</summary>
    Task<byte[]?> GetAsync(string name, int offset, int lengthMax, CancellationToken cancellation);

    /// <summary>Reads the beginning of an object into a buffer, and returns its length there. Null if there is no such object.</summary>
    /// <param name="buffer">After a failure, the target may still be writing to it.</param>
    async Task<int?> ReadIntoAsync(string name, byte[] buffer, CancellationToken cancellation)
    {
        var content = await GetAsync(name, 0, buffer.Length, cancellation);
        content?.CopyTo(buffer, 0);
        return content?.Length;
    }

    /// <summary>The objects in a folder and below it, in the ordinal order of their names.</summary>
    /// <param name="folder">Empty, or ending with a slash.</param>
    /// <param name="after">Names up to this one are left out.</param>
    IAsyncEnumerable<StoredObject> ListAsync(string folder, string after, CancellationToken cancellation);

    /// <summary>Deletes up to 1,000 objects. Those that are locked stay, and those that are gone are no error.</summary>
    Task DeleteAsync(IReadOnlyList<StoredObject> objects, CancellationToken cancellation);

    /// <summary>Extends the lock of an object to that of a new one. Does nothing at a target without locks.</summary>
    Task RenewLockAsync(StoredObject stored, CancellationToken cancellation) => Task.CompletedTask;
}

/// <param name="Bytes">What packs can still take. It is negative while a part of the reserve is in use.</param>
/// <param name="ReserveBytes">What a chain can take beyond that, if another can expire for it.</param>
public readonly record struct TargetRoom(long Bytes, long ReserveBytes);

/// <summary>Whether the first version of each name can be read. If not, a name stands for its latest version, or is hidden.</summary>
public enum VersionAccess
{
    /// <summary>The target keeps no versions, or shows them.</summary>
    Sufficient,

    /// <summary>The credentials may not even ask whether it keeps versions.</summary>
    Denied,

    /// <summary>The same, and an answer has shown that it does.</summary>
    Lacking,
}

public sealed record StoredObject(string Name, long Bytes)
{
    /// <summary>At a target that keeps versions: the first one of the name. Otherwise null.</summary>
    public string? Version { get; init; }

    /// <summary>When that version was stored, by the clock of the target.</summary>
    public DateTimeOffset? StoredAt { get; init; }

    /// <summary>It is in a storage class from which it cannot be read at once.</summary>
    public bool IsArchived { get; init; }
}
