using System.Buffers.Binary;

namespace Gateway.FileSystem.Security;

/// <summary>The tag of a POSIX ACL entry. The numbers are those of the draft's implementations, and are stored.</summary>
public enum PosixTag : byte
{
    Owner = 0x01,

    /// <summary>A named user.</summary>
    User = 0x02,

    OwningGroup = 0x04,

    /// <summary>A named group.</summary>
    Group = 0x08,

    /// <summary>The upper bound for named users, named groups and the owning group.</summary>
    Mask = 0x10,

    Others = 0x20,
}

/// <summary>An entry of a <see cref="PosixAcl"/>: read 4, write 2, execute 1. The id is 0 where the tag needs none.</summary>
public readonly record struct PosixEntry(PosixTag Tag, uint Permissions, uint Id = 0)
{
    /// <summary>The size of a stored entry.</summary>
    internal const int Bytes = 8;

    /// <summary>Only named users and groups have an id.</summary>
    public bool IsNamed => Tag is PosixTag.User or PosixTag.Group;

    internal static PosixEntry Read(ReadOnlySpan<byte> row) =>
        new((PosixTag)row[0], row[1], BinaryPrimitives.ReadUInt32LittleEndian(row[4..]));

    internal void Write(Span<byte> row)
    {
        row[..Bytes].Clear();
        row[0] = (byte)Tag;
        row[1] = (byte)Permissions;
        BinaryPrimitives.WriteUInt32LittleEndian(row[4..], Id);
    }
}
