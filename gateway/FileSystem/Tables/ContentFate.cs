using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.FileSystem.Tables;

/// <summary>Decides how the history keeps the slices that one file releases in one mutation.</summary>
/// <param name="Retention">For the slices that the burst has not superseded.</param>
internal readonly record struct ContentFate(RetentionClass Retention, ISaveBurst? Burst = null)
{
    /// <summary>Whatever is released in a context that knows no author is protected.</summary>
    public static ContentFate Of(MutationContext rows, ulong file) =>
        ExclusionRows.Covers(rows, file) ? new(RetentionClass.None) : (rows as IContentFates)?.FateOf(file) ?? default;

    public RetentionClass Release(SliceId slice) => Burst?.Remove(slice) == true ? RetentionClass.Superseded : Retention;
}

/// <summary>The context of a mutation that knows its author.</summary>
internal interface IContentFates
{
    ContentFate FateOf(ulong file);
}

/// <summary>The changes that one author is making to one file without a pause.</summary>
internal interface ISaveBurst
{
    /// <summary>Call when content of the file has been overwritten or cut off.</summary>
    void NoteRemoved(long bytes);

    /// <summary>Call when a slice of the file has lost its last reference. True if it was a version between two others.</summary>
    bool Remove(SliceId slice);
}
