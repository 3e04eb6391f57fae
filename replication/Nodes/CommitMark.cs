using System.Buffers.Binary;
using Gateway.Replication.Disks;
using Gateway.Replication.Journal;

namespace Gateway.Replication.Nodes;

/// <summary>
/// The file <c>committed</c>: index (8) and chain (8) of an entry that is known to be committed. With it, a restarted node can still tell
/// a second history from an uncommitted end (quorum-protocol.md §9.6).
/// </summary>
/// <remarks>
/// It may be late or missing, so no reply waits for it. The journal thread writes, and one other thread flushes. It needs no checksum: it
/// counts only if the log has that chain at that index.
/// </remarks>
internal sealed class CommitMark : IDisposable
{
    private const string FileName = "committed";
    private const int Bytes = 16;

    private readonly IDiskFile? _file;
    private ulong _written;
    private ulong _flushed;
    private volatile bool _isFull;

    public CommitMark(IDisk disk, IJournalLog log)
    {
        _file = TryOpen(disk);
        Span<byte> bytes = stackalloc byte[Bytes];
        if (_file is null || _file.Read(0, bytes) < Bytes) return;

        var index = BinaryPrimitives.ReadUInt64LittleEndian(bytes);
        if (log.TryGetPosition(index, out _, out var chain) && chain == BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]))
            _written = _flushed = index;
    }

    /// <summary>0 if none is known.</summary>
    public ulong Index => Volatile.Read(ref _written);

    /// <param name="committed">The log is durable up to it.</param>
    /// <exception cref="DiskException">The disk failed.</exception>
    public void Write(ulong committed, IJournalLog log)
    {
        if (_file is null || _isFull || committed <= _written || !log.TryGetPosition(committed, out _, out var chain)) return;

        Span<byte> bytes = stackalloc byte[Bytes];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, committed);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[8..], chain);
        try
        {
            _file.Write(0, bytes);
            Volatile.Write(ref _written, committed);
        }
        catch (DiskException error) when (error.Fault == DiskFault.Full)
        {
            // The older mark is still true, and the next write tries again.
        }
    }

    /// <exception cref="DiskException">The disk failed.</exception>
    public void Flush()
    {
        var written = Index;
        if (written == _flushed || _isFull) return;

        try
        {
            _file!.Sync();
            _flushed = written;
        }
        catch (DiskException error) when (error.Fault == DiskFault.Full)
        {
            // A failed flush is not repeated. A full node must go on, so that files can be deleted.
            _isFull = true;
        }
    }

    public void Dispose() => _file?.Dispose();

    private static IDiskFile? TryOpen(IDisk disk)
    {
        try
        {
            if (!disk.Exists(FileName))
            {
                disk.Create(FileName).Dispose();
                disk.SyncDirectory();
            }

            return disk.Open(FileName);
        }
        catch (DiskException error) when (error.Fault == DiskFault.Full)
        {
            return null;
        }
    }
}
