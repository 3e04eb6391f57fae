using Gateway.Replication.Slices;

namespace Gateway.Replication.Backups;

/// <summary>
/// Says which content a backup leaves out, by the rows of one goal. Only the file system knows whose a slice is. For one thread.
/// </summary>
public interface IContentFilter
{
    /// <summary>To be called for each row that the journal puts on its way to the goal, in that order.</summary>
    RowVerdict Judge(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

    /// <summary>The slices that only files which are left out refer to. It reads all of their extents.</summary>
    IEnumerable<SliceRef> ListLeftOut(CancellationToken cancellation);
}

/// <summary>What a row of the journal means for the backup. The default is nothing.</summary>
public readonly record struct RowVerdict
{
    /// <summary>A file that is left out refers to this slice. Others may too, unless it is new.</summary>
    public SliceRef? LeftOut { get; init; }

    /// <summary>Files that are backed up refer to these slices.</summary>
    public IEnumerable<SliceRef>? Needed { get; init; }

    /// <summary>Other directories are left out from now on.</summary>
    public bool ChangesRule { get; init; }
}
