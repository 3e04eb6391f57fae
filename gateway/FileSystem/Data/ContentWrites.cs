using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;
using Gateway.Replication.Wire;

namespace Gateway.FileSystem.Data;

/// <summary>Writes content with the protection of its file.</summary>
internal static class ContentWrites
{
    /// <inheritdoc cref="IVolumeStore.WriteSliceAsync"/>
    public static ValueTask<SliceWriteResult> WriteContentAsync(
        this IVolumeStore store, InodeId file, ReadOnlyMemory<byte> data, IPayloadSource? source, CancellationToken cancellation) =>
        store.WriteSliceAsync(data, source, store.Classes.Count == 0 ? (byte)0 : ClassOf(store, file), cancellation);

    private static byte ClassOf(IVolumeStore store, InodeId file)
    {
        using var rows = store.OpenSnapshot();
        return InodeRows.TryGet(rows, file, out var inode) ? inode.ContentClass : (byte)0;
    }
}
