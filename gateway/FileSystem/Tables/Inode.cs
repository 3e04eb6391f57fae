using System.Buffers.Binary;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Tables;

/// <summary>
/// The row of an inode: 96 bytes, with three words whose meaning depends on the type. It has 4 more when there are extended attributes, or
/// 20 more, including those 4, when a time exceeds 64 bits or a change time was declared (<see cref="InodeTimes"/>). An inode that counts
/// for quotas ends with another 8.
/// </summary>
internal struct Inode
{
    public const int BytesMax = BytesWithTimes + sizeof(ulong);

    private const int Bytes = 96;
    private const int BytesWithAttributes = Bytes + 4;

    private const int BytesWithTimes = BytesWithAttributes + InodeTimes.Bytes;
    private const byte Version = 1;
    private const byte CountedVersion = 2;

    private long _changeTime;
    private ulong _word0;
    private ulong _word1;
    private ulong _word2;

    public InodeType Type;
    public InodeFlags Flags;
    public ushort Mode;
    public DosAttributes Dos;
    public uint Generation;
    public uint Uid;
    public uint Gid;
    public uint Links;
    public long Size;
    public long Used;
    public Int128 AccessTime;
    public Int128 ModifyTime;
    public Int128 BirthTime;

    /// <summary>The change time that a client has set. Any later change resets it to null.</summary>
    public Int128? DeclaredChangeTime;

    /// <summary>Size of the extended attributes as OS/2 counts it; 0 when there are none.</summary>
    public uint ExtendedAttributeBytes;

    /// <summary>The nearest directory with a quota, which may be this inode; 0 for none. Null if the inode is not counted.</summary>
    public ulong? QuotaDirectory;

    /// <summary>Files: the <see cref="Replication.Trays.ContentClass.Number"/> with which content is written. It never changes.</summary>
    public byte ContentClass;

    /// <summary>Only a directory can have one.</summary>
    public ShareLimit Limit
    {
        readonly get => IsDirectory ? (ShareLimit)ContentClass : ShareLimit.None;
        set => ContentClass = IsDirectory ? (byte)value : ContentClass;
    }

    /// <summary>From the clock, regardless of what clients declare.</summary>
    public long ChangeTime
    {
        readonly get => _changeTime;
        set
        {
            if (value != _changeTime) DeclaredChangeTime = null;
            _changeTime = value;
        }
    }

    /// <summary>Directories: the target of "..".</summary>
    public ulong Parent
    {
        readonly get => _word0;
        set => _word0 = value;
    }

    /// <summary>Directories: number of entries, so that emptiness needs no search.</summary>
    public ulong Entries
    {
        readonly get => _word1;
        set => _word1 = value;
    }

    /// <summary>Directories: the cookie of the next entry; never decreases.</summary>
    public ulong NextCookie
    {
        readonly get => _word2;
        set => _word2 = value;
    }

    /// <summary>Files that were created exclusively: the creator's verifier.</summary>
    public ulong CreateVerifier
    {
        readonly get => _word0;
        set => _word0 = value;
    }

    /// <summary>Named streams: the file that they belong to.</summary>
    public ulong StreamOf
    {
        readonly get => _word0;
        set => _word0 = value;
    }

    /// <summary>Files: bytes in inline extents. With more than a few the file has a J row.</summary>
    public ulong InlineBytes
    {
        readonly get => _word1;
        set => _word1 = value;
    }

    /// <summary>Files: grows with every change of the extents; stamps inline extents.</summary>
    public ulong DataVersion
    {
        readonly get => _word2;
        set => _word2 = value;
    }

    public DeviceNumber Device
    {
        readonly get => new((uint)(_word0 >> 32), (uint)(_word0 & uint.MaxValue));
        set => _word0 = ((ulong)value.Major << 32) | value.Minor;
    }

    public readonly bool IsDirectory => Type == InodeType.Directory;

    public readonly bool IsFile => Type == InodeType.File;

    public readonly bool IsStream => (Flags & InodeFlags.IsStream) != 0;

    /// <summary>There is a <c>Z</c> row, with either kind of ACL.</summary>
    public readonly bool HasAcl => (Flags & (InodeFlags.HasDescriptor | InodeFlags.HasPosixAcls)) != 0;

    /// <summary>The generation of an inode that is created at this time of the volume's clock, in nanoseconds.</summary>
    public static uint GenerationAt(long clock) => unchecked((uint)(clock >> 10));

    public static Inode Read(ReadOnlySpan<byte> row)
    {
        var isCounted = row.Length > Bytes && row[0] == CountedVersion;
        ulong? quotaDirectory = isCounted ? BinaryPrimitives.ReadUInt64LittleEndian(row[^sizeof(ulong)..]) : null;
        if (isCounted) row = row[..^sizeof(ulong)];

        var hasTimes = row.Length == BytesWithTimes;
        if (row.Length is not (Bytes or BytesWithAttributes or BytesWithTimes) || !(isCounted || row[0] == Version)
            || (row[3] & 1) != (hasTimes ? 1 : 0))
        {
            throw new InvalidDataException($"An inode row of {row.Length} bytes is malformed or of a newer version.");
        }

        var inode = new Inode
        {
            Type = (InodeType)row[1],
            Flags = (InodeFlags)row[2],
            Mode = BinaryPrimitives.ReadUInt16LittleEndian(row[4..]),
            Dos = (DosAttributes)BinaryPrimitives.ReadUInt16LittleEndian(row[6..]),
            Generation = BinaryPrimitives.ReadUInt32LittleEndian(row[8..]),
            Uid = BinaryPrimitives.ReadUInt32LittleEndian(row[12..]),
            Gid = BinaryPrimitives.ReadUInt32LittleEndian(row[16..]),
            Links = BinaryPrimitives.ReadUInt32LittleEndian(row[20..]),
            Size = BinaryPrimitives.ReadInt64LittleEndian(row[24..]),
            Used = BinaryPrimitives.ReadInt64LittleEndian(row[32..]),
            AccessTime = BinaryPrimitives.ReadInt64LittleEndian(row[40..]),
            ModifyTime = BinaryPrimitives.ReadInt64LittleEndian(row[48..]),
            ChangeTime = BinaryPrimitives.ReadInt64LittleEndian(row[56..]),
            BirthTime = BinaryPrimitives.ReadInt64LittleEndian(row[64..]),
            _word0 = BinaryPrimitives.ReadUInt64LittleEndian(row[72..]),
            _word1 = BinaryPrimitives.ReadUInt64LittleEndian(row[80..]),
            _word2 = BinaryPrimitives.ReadUInt64LittleEndian(row[88..]),
            ExtendedAttributeBytes = row.Length == Bytes ? 0 : BinaryPrimitives.ReadUInt32LittleEndian(row[Bytes..]),
            QuotaDirectory = quotaDirectory,
            ContentClass = (byte)(row[3] >> 1),
        };
        if (hasTimes) InodeTimes.Read(row[BytesWithAttributes..], ref inode);
        return inode;
    }

    /// <summary>Writes the row and returns its length.</summary>
    public readonly int Write(Span<byte> row)
    {
        var length = WriteUncounted(row);
        if (QuotaDirectory is not { } directory) return length;

        row[0] = CountedVersion;
        BinaryPrimitives.WriteUInt64LittleEndian(row[length..], directory);
        return length + sizeof(ulong);
    }

    /// <summary>Charges a stream to the accounts of its file.</summary>
    public void CountWith(in Inode file)
    {
        if (file.QuotaDirectory is not null) (Uid, Gid, QuotaDirectory) = (file.Uid, file.Gid, file.QuotaDirectory);
    }

    private readonly int WriteUncounted(Span<byte> row)
    {
        var hasTimes = InodeTimes.AreNeeded(this);
        row[0] = Version;
        row[1] = (byte)Type;
        row[2] = (byte)Flags;
        row[3] = (byte)((ContentClass << 1) | (hasTimes ? 1 : 0));
        BinaryPrimitives.WriteUInt16LittleEndian(row[4..], Mode);
        BinaryPrimitives.WriteUInt16LittleEndian(row[6..], (ushort)Dos);
        BinaryPrimitives.WriteUInt32LittleEndian(row[8..], Generation);
        BinaryPrimitives.WriteUInt32LittleEndian(row[12..], Uid);
        BinaryPrimitives.WriteUInt32LittleEndian(row[16..], Gid);
        BinaryPrimitives.WriteUInt32LittleEndian(row[20..], Links);
        BinaryPrimitives.WriteInt64LittleEndian(row[24..], Size);
        BinaryPrimitives.WriteInt64LittleEndian(row[32..], Used);
        BinaryPrimitives.WriteInt64LittleEndian(row[40..], unchecked((long)AccessTime));
        BinaryPrimitives.WriteInt64LittleEndian(row[48..], unchecked((long)ModifyTime));
        BinaryPrimitives.WriteInt64LittleEndian(row[56..], ChangeTime);
        BinaryPrimitives.WriteInt64LittleEndian(row[64..], unchecked((long)BirthTime));
        BinaryPrimitives.WriteUInt64LittleEndian(row[72..], _word0);
        BinaryPrimitives.WriteUInt64LittleEndian(row[80..], _word1);
        BinaryPrimitives.WriteUInt64LittleEndian(row[88..], _word2);
        if (ExtendedAttributeBytes == 0 && !hasTimes) return Bytes;

        BinaryPrimitives.WriteUInt32LittleEndian(row[Bytes..], ExtendedAttributeBytes);
        if (!hasTimes) return BytesWithAttributes;

        InodeTimes.Write(row[BytesWithAttributes..], this);
        return BytesWithTimes;
    }

    /// <summary>Stamps a change of attributes: the change time differs after each change.</summary>
    /// <param name="clock">The record clock.</param>
    /// <param name="keepsDeclared">Keeps the change time that SMB clients see.</param>
    public void Touch(long clock, bool keepsDeclared = false) =>
        StampChange(RecordClock.Next(ChangeTime, clock), keepsDeclared);

    /// <summary>Stamps a change with a time that was already reported for it.</summary>
    public void StampChange(long time, bool keepsDeclared)
    {
        var reported = DeclaredChangeTime ?? ChangeTime;
        ChangeTime = time;
        if (keepsDeclared) DeclaredChangeTime = reported;
    }

    /// <summary>Stamps a change of content.</summary>
    public void TouchContent(long clock, bool keepsDeclared = false)
    {
        Touch(clock, keepsDeclared);
        ModifyTime = ChangeTime;
        if (IsFile) Dos |= DosAttributes.Archive;
    }

    public readonly AttributesBefore Before() => new(Size, new Timestamp(ModifyTime), new Timestamp(ChangeTime));

    public readonly InodeAttributes Describe(ulong inode, ulong fileSystemId, Timestamp? heldModifyTime = null) => new()
    {
        Inode = new InodeId(inode, Generation),
        Type = Type,
        Mode = Mode,
        Links = Links,
        Uid = Uid,
        Gid = Gid,
        Size = Size,
        Used = Used,
        Device = Type is InodeType.BlockDevice or InodeType.CharacterDevice ? Device : default,
        FileSystemId = fileSystemId,
        AccessTime = new Timestamp(AccessTime),
        ModifyTime = new Timestamp(ModifyTime),
        HeldModifyTime = heldModifyTime,
        ChangeTime = new Timestamp(ChangeTime),
        DeclaredChangeTime = DeclaredChangeTime is { } declared ? new Timestamp(declared) : null,
        BirthTime = new Timestamp(BirthTime),
        Dos = Dos,
        ExtendedAttributeBytes = ExtendedAttributeBytes,
        HasStreams = (Flags & InodeFlags.HasStreams) != 0,
        HasDescriptor = (Flags & InodeFlags.HasDescriptor) != 0,
        IsStream = IsStream,
    };

    /// <summary>For a named stream: its own id and sizes, and the other attributes of its file.</summary>
    public readonly InodeAttributes DescribeStream(ulong inode, in Inode file, ulong fileSystemId) =>
        file.Describe(inode, fileSystemId) with
        {
            Inode = new InodeId(inode, Generation),
            Type = InodeType.File,
            Size = Size,
            Used = Used,
            Device = default,
            IsStream = true,
        };
}

[Flags]
internal enum InodeFlags : byte
{
    None = 0,

    /// <summary>Created by an exclusive create; <see cref="Inode.CreateVerifier"/> is valid.</summary>
    HasVerifier = 1,

    /// <summary>
    /// Extents beyond the size are still being removed, after a truncation too large for one mutation. They must be
    /// gone before the file may grow again.
    /// </summary>
    Cutting = 2,

    /// <summary>It has had a lock or a share reservation, so its removal looks for lock rows.</summary>
    WasLocked = 4,

    /// <summary>There are <c>E</c> rows.</summary>
    HasStreams = 8,

    /// <summary>There is a <c>Z</c> row with a descriptor.</summary>
    HasDescriptor = 16,

    /// <summary>A named stream: it has no directory entry, and <see cref="Inode.StreamOf"/> is valid.</summary>
    IsStream = 32,

    /// <summary>The last name was removed while the inode was open; there is a <c>U</c> row.</summary>
    IsUnnamed = 64,

    /// <summary>There is a <c>Z</c> row with POSIX ACLs, and therefore no descriptor.</summary>
    HasPosixAcls = 128,
}
