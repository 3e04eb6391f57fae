using System.Buffers;
using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Gateway.Protocol.Nfs3;
using Microsoft.Win32.SafeHandles;

namespace Gateway.Bench;

/// <summary>
/// The three copies of the <see cref="BareServer"/>. Each has a thread, which appends all waiting calls to a journal with one write and one
/// flush. The second thread that has a call answers it.
/// </summary>
internal sealed partial class BareCopies
{
    private const int Copies = 3;
    private const int PageBytes = 4 << 10;
    private const int GroupMax = 64;
    private const uint StartWriting = 2;

    private readonly BlockingCollection<BareChange>[] _waiting = new BlockingCollection<BareChange>[Copies];
    private readonly SafeFileHandle[] _large = new SafeFileHandle[Copies];

    public BareCopies(string directory)
    {
        foreach (var copy in Enumerable.Range(0, Copies))
        {
            _waiting[copy] = new BlockingCollection<BareChange>(GroupMax);
            _large[copy] = File.OpenHandle(Path.Combine(directory, $"large.{copy}"), FileMode.Create, FileAccess.ReadWrite);
            var journal = new FlushedFile(Path.Combine(directory, $"journal.{copy}"));
            new Thread(() => Run(_waiting[copy], journal, _large[copy])) { IsBackground = true }.Start();
        }
    }

    public void Add(BareChange change)
    {
        foreach (var waiting in _waiting) waiting.Add(change);
    }

    public void Read(long offset, Span<byte> content) => RandomAccess.Read(_large[0], content, offset);

    private static void Run(BlockingCollection<BareChange> waiting, FlushedFile journal, SafeFileHandle large)
    {
        var (group, bytes, at) = (new List<BareChange>(), new ArrayBufferWriter<byte>(), 0);
        while (true)
        {
            group.Add(waiting.Take());
            while (!group[^1].IsBlock && group.Count < GroupMax && waiting.TryTake(out var more)) group.Add(more);
            foreach (var change in group) Store(change, large, bytes);
            if (bytes.WrittenCount > 0)
            {
                if (at + bytes.WrittenCount > FlushedFile.Bytes) at = 0;
                journal.Write(at, bytes.WrittenSpan);
                journal.Flush();
                at += (bytes.WrittenCount + PageBytes - 1) / PageBytes * PageBytes;
            }

            group.RemoveAll(change => !IsMajorityWith(change));
            if (group.Count > 0) group[0].From.Acknowledge(group);
            group.Clear();
            bytes.ResetWrittenCount();
        }
    }

    private static void Store(BareChange change, SafeFileHandle large, ArrayBufferWriter<byte> journal)
    {
        if (change.IsBlock)
        {
            var end = RandomAccess.GetLength(large);
            RandomAccess.Write(large, change.Bytes.AsSpan(), end);
            if (SyncFileRange(large, end, change.Bytes.Count, StartWriting) != 0) throw new IOException("sync_file_range failed.");
            return;
        }

        // A round ends by removing its directory.
        if (change.Procedure == Nfs3Procedure.RmDir) RandomAccess.SetLength(large, 0);
        else if (change.Procedure == Nfs3Procedure.Commit) RandomAccess.FlushToDisk(large);
        else journal.Write(change.Bytes);
    }

    private static bool IsMajorityWith(BareChange change)
    {
        var copies = change.AddCopy();
        if (copies == Copies) ArrayPool<byte>.Shared.Return(change.Bytes.Array!);
        return copies == Copies - 1;
    }

    [LibraryImport("libc", EntryPoint = "sync_file_range")]
    private static partial int SyncFileRange(SafeFileHandle file, long offset, long count, uint flags);
}
