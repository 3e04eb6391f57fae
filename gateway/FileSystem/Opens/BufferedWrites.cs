using Gateway.Replication.Store;

namespace Gateway.FileSystem.Opens;

/// <summary>Keeps a file from having both saved opens and buffered writes (ADR 36).</summary>
internal static class BufferedWrites
{
    /// <summary>
    /// Call between buffering a write and acknowledging it. A client that reconnects an open assumes that all its writes have arrived, so
    /// the file must have no saved open while it has data that a crash would lose.
    /// </summary>
    public static ValueTask<FileStatus> NoteAsync(OpenedContent content)
    {
        bool hasRows;
        lock (content.Sync) hasRows = content.MayHaveSavedRows;
        return hasRows ? WithdrawAsync(content) : new(FileStatus.Ok);
    }

    /// <summary>True while the content has data that a crash would lose.</summary>
    public static bool Exist(Open open) => open.Tree.Mutations.Volume.Dirty.HasBuffers(open.Inode.Number);

    private static async ValueTask<FileStatus> WithdrawAsync(OpenedContent content)
    {
        var saves = 0;
        var outcome = await content.Table.RecordAsync(content.File, rows =>
        {
            saves = content.Saves;
            foreach (var open in content.Opens) open.Persistence?.Withdraw(rows);
        });

        // Other writes must wait too, until the deletion of the rows is durable.
        lock (content.Sync)
        {
            if (outcome == StoreOutcome.Ok && content.Saves == saves) content.MayHaveSavedRows = false;
        }

        return StoreStatus.Of(outcome);
    }
}
