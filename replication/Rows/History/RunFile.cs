using System.Globalization;
using Gateway.Replication.Disks;
using Gateway.Replication.Rows.Pages;

namespace Gateway.Replication.Rows.History;

/// <summary>
/// Old values of neighbouring runs in an LMDB file that never changes. Its name says what it has:
/// <c>FIRST-LAST-MOMENT.run</c>, the first and the last run and the last moment, with 8 hexadecimal digits each.
/// </summary>
/// <remarks>Any thread. The file is closed when it is dropped and its last reader has left.</remarks>
internal sealed class RunFile
{
    public const string Pattern = "*.run";

    private const int NameBytes = 3 * 8 + 2;

    private readonly Lock _gate = new();
    private readonly FileMap _map;
    private readonly LmdbTree _oldValues;
    private bool _isDropped;

    private RunFile(string path, uint first, uint last, LmdbDamage damage)
    {
        using var file = LinuxDisk.OpenHandle(path, Libc.ReadOnly | Libc.CloseOnExec);
        (Path, First, Last, Bytes) = (path, first, last, RandomAccess.GetLength(file));

        // A head that ends before the file is that of an earlier transaction, which lacks the last values.
        if (LmdbHead.Read(file) is not { } head || head.UsedBytes < Bytes) throw Lmdb.Failure(Lmdb.Corrupted, "the head of a run");
        _map = new FileMap(file, Bytes);
        try
        {
            _oldValues = new LmdbPages(_map, head, Bytes, OldValueKey.BytesMax, damage).Main;
        }
        catch
        {
            _map.Release();
            throw;
        }
    }

    public string Path { get; }

    public uint First { get; }

    public uint Last { get; }

    public long Bytes { get; }

    public uint Runs => Last - First + 1;

    public static string NameOf(uint first, uint last, uint lastMoment) => $"{first:x8}-{last:x8}-{lastMoment:x8}.run";

    public bool Covers(RunFile other) => First <= other.First && Last >= other.Last;

    /// <summary>Null when the file has another name than a run.</summary>
    public static RunFile? Open(string path, LmdbDamage damage)
    {
        var name = System.IO.Path.GetFileNameWithoutExtension(path);
        if (name.Length != NameBytes || !TryRead(name, 0, out var first) || !TryRead(name, 1, out var last)
            || !TryRead(name, 2, out _) || first > last)
        {
            return null;
        }

        return new RunFile(path, first, last, damage);
    }

    /// <summary>Null when the file has been dropped.</summary>
    public IRunReader? Enter()
    {
        lock (_gate)
        {
            if (_isDropped) return null;
            _map.Hold();
        }

        return new Reader(this);
    }

    /// <summary>Closes the file. Views that read it keep it until they end.</summary>
    public void Drop()
    {
        lock (_gate)
        {
            if (_isDropped) return;
            _isDropped = true;
        }

        _map.Release();
    }

    private static bool TryRead(string name, int part, out uint value) => uint.TryParse(
        name.AsSpan(part * 9, 8), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out value);

    private sealed class Reader(RunFile file) : IRunReader, IPageReader
    {
        public bool IsOpen { get; private set; } = true;

        public uint First => file.First;

        public uint Last => file.Last;

        public IRowCursor OpenCursor() => new LmdbCursor(this, file._oldValues);

        public void Dispose()
        {
            if (IsOpen) file._map.Release();
            IsOpen = false;
        }
    }
}
