using System.Runtime.InteropServices;
using Gateway.Replication.Disks;
using Microsoft.Win32.SafeHandles;

namespace Gateway.Replication.Rows;

/// <summary>The part of liblmdb (0.9) that writes rows.</summary>
internal static unsafe partial class Lmdb
{
    public const uint OneFile = 0x4000;
    public const uint ReadOnly = 0x20000;
    public const uint NoThreadLocal = 0x200000;
    public const uint NoLock = 0x400000;
    public const uint NoReadAhead = 0x800000;
    public const uint NoMemoryInit = 0x1000000;

    public const uint CreateTable = 0x40000;

    public const uint PutReserve = 0x10000;
    public const uint PutLast = 0x20000;

    public const int KeyExists = -30799;
    public const int NotFound = -30798;
    public const int PageNotFound = -30797;
    public const int Corrupted = -30796;
    public const int Panic = -30795;
    public const int MapFull = -30792;
    public const int CursorFull = -30787;
    public const int Incompatible = -30784;

    public const uint CopyCompact = 1;
    public const int ToKey = 15;

    private const string Library = "liblmdb.so.0";

    [LibraryImport(Library, EntryPoint = "mdb_env_create")]
    public static partial int CreateEnvironment(out nint environment);

    [LibraryImport(Library, EntryPoint = "mdb_env_open", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int OpenEnvironment(nint environment, string path, uint flags, uint mode);

    [LibraryImport(Library, EntryPoint = "mdb_env_set_mapsize")]
    public static partial int SetMapSize(nint environment, nuint bytes);

    [LibraryImport(Library, EntryPoint = "mdb_env_set_maxreaders")]
    public static partial int SetReadersMax(nint environment, uint readers);

    [LibraryImport(Library, EntryPoint = "mdb_env_set_maxdbs")]
    public static partial int SetTablesMax(nint environment, uint tables);

    [LibraryImport(Library, EntryPoint = "mdb_env_copyfd2")]
    public static partial int Copy(nint environment, SafeFileHandle file, uint flags);

    [LibraryImport(Library, EntryPoint = "mdb_env_close")]
    public static partial void CloseEnvironment(nint environment);

    [LibraryImport(Library, EntryPoint = "mdb_txn_begin")]
    public static partial int Begin(nint environment, nint parent, uint flags, out nint transaction);

    [LibraryImport(Library, EntryPoint = "mdb_txn_commit")]
    public static partial int Commit(nint transaction);

    [LibraryImport(Library, EntryPoint = "mdb_txn_abort")]
    public static partial void Abort(nint transaction);

    [LibraryImport(Library, EntryPoint = "mdb_dbi_open")]
    public static partial int OpenTable(nint transaction, nint name, uint flags, out uint table);

    [LibraryImport(Library, EntryPoint = "mdb_drop")]
    public static partial int Drop(nint transaction, uint table, int delete);

    [LibraryImport(Library, EntryPoint = "mdb_put")]
    public static partial int Put(nint transaction, uint table, Bytes* key, Bytes* value, uint flags);

    [LibraryImport(Library, EntryPoint = "mdb_cursor_open")]
    public static partial int OpenCursor(nint transaction, uint table, out nint cursor);

    [LibraryImport(Library, EntryPoint = "mdb_cursor_close")]
    public static partial void CloseCursor(nint cursor);

    [LibraryImport(Library, EntryPoint = "mdb_cursor_get")]
    public static partial int MoveCursor(nint cursor, Bytes* key, Bytes* value, int move);

    [LibraryImport(Library, EntryPoint = "mdb_cursor_put")]
    public static partial int PutAtCursor(nint cursor, Bytes* key, Bytes* value, uint flags);

    [LibraryImport(Library, EntryPoint = "mdb_cursor_del")]
    public static partial int DeleteAtCursor(nint cursor, uint flags);

    public static void Check(int result, string call)
    {
        if (result != 0) throw Failure(result, call);
    }

    public static LmdbException Failure(int result, string call) => new(call, result, Marshal.PtrToStringUTF8(Describe(result)));

    [LibraryImport(Library, EntryPoint = "mdb_strerror")]
    private static partial nint Describe(int result);

    /// <summary>MDB_val.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct Bytes(void* data, int length)
    {
        public nuint Length = (nuint)length;
        public void* Data = data;

        public readonly ReadOnlySpan<byte> Span => new(Data, checked((int)Length));
    }
}

/// <summary>
/// The row engine failed: the disk is full, or its file is not what it was. The rows must be rebuilt.
/// </summary>
public sealed class LmdbException(string call, int result, string? text)
    : Exception($"The row store failed in {call}: {text} ({result}).")
{
    /// <summary>Neither the disk nor the map had space; the file is intact.</summary>
    public bool IsFull => result is Lmdb.MapFull or Libc.NoSpace or Libc.QuotaExceeded;

    /// <summary>The file is not what it was.</summary>
    public bool IsDamage => result is Lmdb.PageNotFound or Lmdb.Corrupted or Lmdb.CursorFull or Lmdb.Incompatible;

    /// <summary>The process lacks descriptors or memory. That says nothing about the file.</summary>
    internal bool IsShortage => result is Libc.TooManyFiles or Libc.TooManyFilesInSystem or Libc.NoMemory;

    /// <summary>A key that was to be appended is not the greatest.</summary>
    internal bool IsOutOfOrder => result == Lmdb.KeyExists;

    internal bool IsMapFull => result == Lmdb.MapFull;

    /// <summary>A write has failed: this one, or an earlier one of the head of the file.</summary>
    internal bool IsInputOutput => result is Libc.InputOutput or Lmdb.Panic;
}
