using System.Buffers.Binary;

namespace Gateway.FileSystem.Tables;

/// <summary>The row of a user, a group or a quota directory (file-system-rows.md, Quotas).</summary>
/// <param name="Outer">Directories: the next quota directory above, which counts this usage too. 0 for none.</param>
internal readonly record struct Account(Allowance Bytes, Allowance Files, ulong Outer)
{
    public const int RowBytes = 1 + 8 + 2 * AllowanceBytes;

    private const byte Version = 1;

    // The usage has 128 bits, because the sizes of two sparse files can overflow 64.
    private const int AllowanceBytes = 16 + 3 * 8;

    public bool IsLimited => Bytes.IsLimited || Files.IsLimited;

    public QuotaLimits Limits => new(Bytes.Soft, Bytes.Hard, Files.Soft, Files.Hard);

    /// <summary>When the first grace period expires. Null while the usage is within both soft limits.</summary>
    public DateTimeOffset? GraceEnds => Files.GraceEnds < Bytes.GraceEnds ? Files.GraceEnds : Bytes.GraceEnds ?? Files.GraceEnds;

    public static Account Read(ReadOnlySpan<byte> row) => row.Length == RowBytes && row[0] == Version
        ? new Account(ReadAllowance(row[9..]), ReadAllowance(row[^AllowanceBytes..]), BinaryPrimitives.ReadUInt64LittleEndian(row[1..]))
        : throw new InvalidDataException("An account row is malformed.");

    public void Write(Span<byte> row)
    {
        row[0] = Version;
        BinaryPrimitives.WriteUInt64LittleEndian(row[1..], Outer);
        Write(row[9..], Bytes);
        Write(row[^AllowanceBytes..], Files);
    }

    public Account Limit(in QuotaLimits limits, long now) =>
        new(Bytes.Limit(limits.SoftBytes, limits.HardBytes, now), Files.Limit(limits.SoftFiles, limits.HardFiles, now), Outer);

    private static Allowance ReadAllowance(ReadOnlySpan<byte> row) => new(
        BinaryPrimitives.ReadInt128LittleEndian(row),
        BinaryPrimitives.ReadInt64LittleEndian(row[16..]),
        BinaryPrimitives.ReadInt64LittleEndian(row[24..]),
        BinaryPrimitives.ReadInt64LittleEndian(row[32..]));

    private static void Write(Span<byte> row, in Allowance allowance)
    {
        BinaryPrimitives.WriteInt128LittleEndian(row, allowance.Used);
        BinaryPrimitives.WriteInt64LittleEndian(row[16..], allowance.Soft);
        BinaryPrimitives.WriteInt64LittleEndian(row[24..], allowance.Hard);
        BinaryPrimitives.WriteInt64LittleEndian(row[32..], allowance.OverSince);
    }
}

/// <summary>The limits that an administrator sets. 0 means no limit.</summary>
internal readonly record struct QuotaLimits(long SoftBytes = 0, long HardBytes = 0, long SoftFiles = 0, long HardFiles = 0);
