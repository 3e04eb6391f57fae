using Gateway.Replication.Disks;

namespace Gateway.Replication.Rows;

/// <summary>Settings of a <see cref="LmdbRowStore"/>.</summary>
public sealed record LmdbOptions
{
    /// <summary>Address space reserved at first; doubled when it is used up. 0 for 1 TiB, or as much as the machine allows.</summary>
    public long MapBytes { get; init; }

    /// <summary>The memory of each of the two write buffers. The last transaction in a buffer may exceed it.</summary>
    public long BufferBytes { get; init; } = 32 << 20;

    /// <summary>The changed rows of each write buffer. If they are scattered, its flush needs a page of memory for each.</summary>
    public int BufferRows { get; init; } = 1 << 15;

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Identifies the running kernel. Only under the same one are the rows whole that an earlier version left open.</summary>
    public string BootId { get; init; } = FileSystemId.ReadBootId();
}
