using System.Runtime.InteropServices;
using Gateway.Replication.Disks;
using Microsoft.Win32.SafeHandles;

namespace Gateway.Replication.Rows.Pages;

/// <summary>One of the two pages with which a file begins (MDB_meta in mdb.c of LMDB 0.9, with words of 64 bits).</summary>
/// <param name="Free">The table that lists the free pages.</param>
internal readonly record struct LmdbHead(uint PageBytes, TableRecord Free, TableRecord Main, ulong LastPage, ulong Transaction)
{
    public const int Pages = 2;

    private const int Bytes = 152;
    private const ulong MagicAndVersion = 0x1_BEEFC0DE;
    private const int IntegerKeys = 8;

    public long UsedBytes => (long)(LastPage + 1) * PageBytes;

    /// <summary>The newer of the two. Null if they do not fit together.</summary>
    /// <exception cref="LmdbException">The disk has failed.</exception>
    public static LmdbHead? Read(SafeFileHandle file)
    {
        try
        {
            return ReadNewer(file);
        }
        catch (IOException failure)
        {
            throw new LmdbException("read", Libc.InputOutput, failure.Message);
        }
    }

    /// <summary>True if the file ends before its last page. LMDB would make it longer, and end the process at a page of zeros.</summary>
    public static bool IsCutOff(string path)
    {
        if (!File.Exists(path)) return false;
        using var file = File.OpenHandle(path);
        return RandomAccess.GetLength(file) < (ReadNewer(file)?.UsedBytes ?? Pages * Environment.SystemPageSize);
    }

    private static LmdbHead? ReadNewer(SafeFileHandle file)
    {
        if (ReadAt(file, 0) is not { } even || ReadAt(file, even.PageBytes) is not { } odd || odd.PageBytes != even.PageBytes) return null;
        var (older, newer) = even.Transaction < odd.Transaction ? (even, odd) : (odd, even);
        var takeTurns = newer.Transaction == 0 || (newer.Transaction - older.Transaction == 1 && even.Transaction % 2 == 0);
        return takeTurns && newer is { Main.Flags: 0, LastPage: > 0 and < int.MaxValue } && (newer.Free.Flags & 0xFF) == IntegerKeys
            ? newer
            : null;
    }

    private static LmdbHead? ReadAt(SafeFileHandle file, long offset)
    {
        Span<byte> bytes = stackalloc byte[Bytes];
        if (RandomAccess.Read(file, bytes, offset) < Bytes || MemoryMarshal.Read<ulong>(bytes[16..]) != MagicAndVersion) return null;
        var head = new LmdbHead(
            MemoryMarshal.Read<uint>(bytes[40..]), TableRecord.Read(bytes[40..]), TableRecord.Read(bytes[88..]),
            MemoryMarshal.Read<ulong>(bytes[136..]), MemoryMarshal.Read<ulong>(bytes[144..]));
        return head.PageBytes is >= 4096 and <= 32768 ? head : null;
    }
}

/// <summary>Where a table begins (MDB_db).</summary>
/// <param name="Pages">Branches, leaves, and those of long values.</param>
internal readonly record struct TableRecord(ushort Flags, ushort Depth, ulong Pages, ulong Entries, ulong Root)
{
    public const int Bytes = 48;

    public static TableRecord Empty { get; } = new(0, 0, 0, 0, ulong.MaxValue);

    public static TableRecord Read(ReadOnlySpan<byte> bytes)
    {
        var words = MemoryMarshal.Cast<byte, ulong>(bytes[8..Bytes]);
        var pages = unchecked(words[0] + words[1] + words[2]);
        return new TableRecord(MemoryMarshal.Read<ushort>(bytes[4..]), MemoryMarshal.Read<ushort>(bytes[6..]), pages, words[3], words[4]);
    }
}
