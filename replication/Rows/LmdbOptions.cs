using Gateway.Replication.Disks;

namespace Gateway.Replication.Rows;

/// <summary>Settings of a <see cref="LmdbRowStore"/>.</summary>
public sealed record LmdbOptions
{
    /// <summary>Address space reserved at first; doubled when it is used up. 0 for 1 TiB, or as much as the machine allows.</summary>
    public long MapBytes { get; init; }

    /// <summary>The memory of both write buffers together. The last transaction may exceed it.</summary>
    public long BufferBytes { get; init; } = 64 << 20;

    /// <summary>The changed rows in them. If they are scattered, a flush needs a page of memory for each.</summary>
    public int BufferRows { get; init; } = 40 << 10;

    /// <summary>The changes in them, which a start replays after a crash.</summary>
    public long ReplayedBytes { get; init; } = 64 << 20;

    /// <summary>
    /// A file up to this size is read ahead, which saves a spinning disk most seeks. In a larger one, those pages would push others that
    /// are needed out of the page cache.
    /// </summary>
    public long CacheableBytes { get; init; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 4;

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Identifies the running kernel. Only under the same one are the rows whole that an earlier version left open.</summary>
    public string BootId { get; init; } = FileSystemId.ReadBootId();
}
