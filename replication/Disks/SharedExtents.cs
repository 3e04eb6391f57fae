using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Gateway.Replication.Disks;

/// <summary>Finds out whether a copy of a file (a reflink) shares blocks with it, by the file system's map of the file (FIEMAP).</summary>
internal static unsafe class SharedExtents
{
    /// <summary>FS_IOC_FIEMAP.</summary>
    private const nuint GetMap = 0xC020660B;

    /// <summary>FIEMAP_EXTENT_LAST and FIEMAP_EXTENT_SHARED.</summary>
    private const uint Last = 1;
    private const uint Shared = 0x2000;

    private const int ExtentsPerCall = 64;

    /// <summary>True also when the file system does not report it.</summary>
    public static bool MayExist(SafeFileHandle file)
    {
        var buffer = stackalloc byte[sizeof(Map) + ExtentsPerCall * sizeof(Extent)];
        var map = (Map*)buffer;
        var extents = (Extent*)(buffer + sizeof(Map));
        for (ulong from = 0; ;)
        {
            *map = new Map { Start = from, Length = ulong.MaxValue - from, Extents = 0, ExtentsMax = ExtentsPerCall };
            if (Libc.Control(file, GetMap, (long*)buffer) != 0) return true;
            for (var i = 0; i < map->Extents; i++)
            {
                if ((extents[i].Flags & Shared) != 0) return true;
            }

            if (map->Extents == 0 || (extents[map->Extents - 1].Flags & Last) != 0) return false;
            from = extents[map->Extents - 1].Start + extents[map->Extents - 1].Length;
        }
    }

    /// <summary>struct fiemap.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 32)]
    private struct Map
    {
        [FieldOffset(0)]
        public ulong Start;

        [FieldOffset(8)]
        public ulong Length;

        [FieldOffset(20)]
        public uint Extents;

        [FieldOffset(24)]
        public uint ExtentsMax;
    }

    /// <summary>struct fiemap_extent.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 56)]
    private struct Extent
    {
        [FieldOffset(0)]
        public ulong Start;

        [FieldOffset(16)]
        public ulong Length;

        [FieldOffset(40)]
        public uint Flags;
    }
}
