using Gateway.FileSystem.Tables;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.FileSystem.Authors;

/// <summary>Decides how the history keeps the slices that one file releases in one mutation.</summary>
/// <param name="Retention">For the slices that the burst has not superseded.</param>
internal readonly record struct ContentFate(RetentionClass Retention, SaveBurst? Burst = null)
{
    /// <summary>Whatever is released without an <see cref="AuthoredChange"/> is protected.</summary>
    public static ContentFate Of(MutationContext rows, ulong file) =>
        ExclusionRows.Covers(rows, file) ? new(RetentionClass.None) : (rows as AuthoredChange)?.FateOf(file) ?? default;

    public RetentionClass Release(SliceId slice) => Burst?.Remove(slice) == true ? RetentionClass.Superseded : Retention;
}
