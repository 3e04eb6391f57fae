using Gateway.FileSystem.Locks;

namespace Gateway.FileSystem.Opens.Leased;

/// <summary>What one owner of an NFSv4 client has on one file. Guarded by the lock of its <see cref="LeasedTable"/>.</summary>
internal sealed class LeasedState(StateKind kind, ulong number, ulong client, InodeId file, LockOwner owner)
{
    public StateKind Kind => kind;

    /// <summary>No other state of the volume has had it.</summary>
    public ulong Number => number;

    /// <summary>The id of the client whose lease keeps it.</summary>
    public ulong Client => client;

    public InodeId File => file;

    /// <summary>It stays the same if the client gets another id without a restart.</summary>
    public LockOwner Owner => owner;

    /// <summary>Counts its changes. 0 for an open that is only reserved.</summary>
    public uint Version { get; set; }

    public StateId Id => new(number, Version);

    public ShareAccess Access { get; set; }

    public ShareAccess Deny { get; set; }

    /// <summary>What is refused to others: <see cref="Deny"/>, and what the committed row may still deny.</summary>
    public ShareAccess Refused { get; set; }

    /// <summary>For locks: the number of the open through which they were taken.</summary>
    public ulong Open { get; set; }

    public bool HasLocks { get; set; }

    /// <summary>The file was created or written through this open. It is only ever set, so it needs no lock.</summary>
    public bool HasWritten { get; set; }

    /// <summary>For a wait: the file handle by which the client knows the file.</summary>
    public byte[] Handle { get; init; } = [];

    /// <summary>It is from an earlier owner of the volume. The client of an open may have seen a later version.</summary>
    public bool IsRestored { get; init; }

    public bool MayHaveRow { get; set; }

    /// <summary>Its row is to be deleted. Until then it may still exclude others.</summary>
    public bool IsEnded { get; set; }

    /// <summary>The timestamp at which its client last asked for it.</summary>
    public long AskedAt { get; set; }

    /// <summary>False if it is only reserved, or has ended.</summary>
    public bool IsOf(InodeId inode, StateKind wanted, LockOwner holder) =>
        kind == wanted && Version > 0 && !IsEnded && file == inode && owner.Equals(holder);

    public bool Conflicts(ShareAccess access, ShareAccess deny) => (Refused & access) != 0 || (Access & deny) != 0;

    /// <summary>Call when the row of a version is committed. Unless a later one is under way, only its denial is left.</summary>
    public void NoteCommitted(uint version) => Refused = version == Version ? Deny : Refused;

    /// <summary>0 stands for the present version in requests, so it is skipped.</summary>
    public StateId Advance()
    {
        Version = Version == uint.MaxValue ? 1 : Version + 1;
        return Id;
    }
}

/// <summary>The numbers are stored in the keys of rows.</summary>
internal enum StateKind : byte
{
    Locks = (byte)'l',
    Open = (byte)'o',

    /// <summary>A lock was refused, and the client wants to hear when it may try again.</summary>
    Wait = (byte)'w',
}

internal readonly record struct StateId(ulong Number, uint Version);
