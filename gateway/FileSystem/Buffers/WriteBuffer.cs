using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Buffers;

/// <summary>
/// The bytes written to one file, in order of arrival. When it is full or flushed, it becomes one slice. Guarded by the lock of its
/// <see cref="DirtyFile"/>. Once it is sealed, bytes and fragments no longer change.
/// </summary>
internal sealed class WriteBuffer(byte[] bytes, int capacity)
{
    public const int SmallBytes = 64 << 10;
    public const int MediumBytes = 1 << 20;
    public const int LargeBytes = SliceLimits.BytesMax;

    private int _users = 1;

    public FragmentList Fragments { get; } = new();

    public int Capacity => capacity;

    public int Filled { get; private set; }

    public bool IsSealed { get; private set; }

    /// <summary>Sealed, and its destination is decided: a slice, or inline rows.</summary>
    public bool IsPlaced { get; set; }

    public bool ClearsPrivileges { get; set; }

    /// <summary>Of the last write.</summary>
    public Author Author { get; set; }

    /// <summary>Its writes have several authors.</summary>
    public bool IsMixed { get; set; }

    /// <summary>The times that no write in it updates.</summary>
    public KeptTimes Kept { get; set; } = KeptTimes.Write | KeptTimes.Declared;

    /// <summary>The time of the last write in it, as reported to clients.</summary>
    public long Time { get; set; }

    /// <summary>The same for the last write that has updated the write time.</summary>
    public long WriteTime { get; set; }

    /// <summary>The slice write in progress; null before it starts, and for data small enough to be stored inline.</summary>
    public Task<SliceWriteResult>? Writing { get; set; }

    /// <summary>It contains a write that was acknowledged before the data was durable.</summary>
    public bool HasUnstable { get; set; }

    /// <summary>Completes with the outcome of the current attempt to make it durable.</summary>
    public TaskCompletionSource<FileStatus> Done { get; set; } = NewDone();

    public ReadOnlyMemory<byte> Written => bytes.AsMemory(0, Filled);

    public ReadOnlySpan<byte> Span => bytes;

    public byte[] Array => bytes;

    public static TaskCompletionSource<FileStatus> NewDone() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The size to rent for a write, given the size of the buffer before it.</summary>
    public static int CapacityFor(int length, int previous)
    {
        var wanted = Math.Max(length, previous * 16L);
        if (wanted <= SmallBytes) return SmallBytes;
        return wanted <= MediumBytes && length <= MediumBytes / 4 ? MediumBytes : LargeBytes;
    }

    public bool HasSpace(int length) => !IsSealed && Filled + length <= capacity && !Fragments.IsFull;

    public void Append(long offset, in System.Buffers.ReadOnlySequence<byte> data)
    {
        var length = (int)data.Length;
        var at = Filled;
        foreach (var segment in data)
        {
            segment.Span.CopyTo(bytes.AsSpan(at));
            at += segment.Length;
        }

        Fragments.Add(new Fragment(offset, length, Filled));
        Filled = at;
    }

    public void Seal() => IsSealed = true;

    /// <summary>A reader keeps the bytes from being reused.</summary>
    public void Pin() => Interlocked.Increment(ref _users);

    /// <summary>True for the last user: the bytes go back to the pool.</summary>
    public bool Unpin() => Interlocked.Decrement(ref _users) == 0;
}
