namespace Gateway.Replication.Disks;

/// <summary>
/// Keeps a limited number of <see cref="CachedFile"/> open, and closes those that were not used for the longest time. A file that is in
/// use, or has unflushed writes, is never closed: the limit is exceeded instead.
/// </summary>
/// <remarks>Any thread.</remarks>
public sealed class FileCache(int filesMax)
{
    private const int DescriptorsMax = 4096;

    /// <summary>The rest of the limit is for clients, links and journals.</summary>
    private const int LimitShare = 4;

    /// <summary>The second one reads past the page cache.</summary>
    private const int DescriptorsPerFile = 2;

    private readonly Lock _gate = new();
    private readonly LinkedList<OpenFile> _open = new();

    /// <summary>The one of the process, for all its nodes and volumes.</summary>
    public static FileCache Shared { get; } = new(FilesFor(Libc.LimitOf(Libc.Resource.OpenFiles)));

    public int FilesMax => filesMax;

    internal static int FilesFor(long descriptorsMax) =>
        (int)Math.Max(1, Math.Min(descriptorsMax / LimitShare, DescriptorsMax) / DescriptorsPerFile);

    /// <summary>Closes a file that nobody uses. False if there is none.</summary>
    internal bool TryCloseOne() => TryClose(whileOver: 0);

    /// <summary>Opens a file, with one use.</summary>
    /// <exception cref="DiskException">It cannot be opened.</exception>
    internal OpenFile Open(Func<IDiskFile> open)
    {
        while (TryClose(whileOver: filesMax - 1)) { }
        var file = new OpenFile(open());
        lock (_gate) _open.AddLast(file.Place);
        return file;
    }

    /// <summary>Closes a file, even if it is in use.</summary>
    internal void Close(OpenFile file)
    {
        lock (_gate)
        {
            if (file.Place.List is null) return;
            _open.Remove(file.Place);
            file.End();
        }

        file.File.Dispose();
    }

    // A file that was used since the last round gets a second chance. So a read needs no lock to keep the order.
    private bool TryClose(int whileOver)
    {
        OpenFile? idle = null;
        lock (_gate)
        {
            for (var left = _open.Count > whileOver ? 2 * _open.Count : 0; left > 0 && idle is null; left--)
            {
                var oldest = _open.First!;
                _open.RemoveFirst();
                if (oldest.Value.TryEndIfIdle()) idle = oldest.Value;
                else _open.AddLast(oldest);
            }
        }

        idle?.File.Dispose();
        return idle is not null;
    }

    /// <summary>A file for as long as it is open.</summary>
    internal sealed class OpenFile
    {
        /// <summary>So far below zero that late ends of uses do not reach it.</summary>
        private const int Ended = int.MinValue / 2;

        private int _uses = 1;
        private volatile bool _isRecent;

        public OpenFile(IDiskFile file) => (File, Place) = (file, new LinkedListNode<OpenFile>(this));

        public IDiskFile File { get; }

        public LinkedListNode<OpenFile> Place { get; }

        public bool TryUse()
        {
            for (var uses = Volatile.Read(ref _uses); uses >= 0; uses = Volatile.Read(ref _uses))
            {
                if (Interlocked.CompareExchange(ref _uses, uses + 1, uses) != uses) continue;
                _isRecent = true;
                return true;
            }

            return false;
        }

        public void EndUse() => Interlocked.Decrement(ref _uses);

        public void End() => Volatile.Write(ref _uses, Ended);

        public bool TryEndIfIdle()
        {
            if (!_isRecent) return Interlocked.CompareExchange(ref _uses, Ended, 0) == 0;
            _isRecent = false;
            return false;
        }
    }
}
