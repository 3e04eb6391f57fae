using Gateway.Replication.Rows;

namespace Gateway.Replication.Backups;

/// <summary>The list of a chain's objects. With it, the daily cleaning need not read the points of all kept chains.</summary>
internal static class ChainSummary
{
    /// <summary>Large, because each point lists these frames of all kept chains, and a start reads up to 2,000 points.</summary>
    private const int FrameBytes = 4 << 20;

    public static async Task<List<FramePlace>> WriteAsync(IEnumerable<ObjectSize> objects, PackWriter packs, CancellationToken cancellation)
    {
        var frames = new CatalogWriter(packs, FrameBytes);
        foreach (var stored in objects) await frames.AddAsync(stored, cancellation);
        return await frames.FinishAsync(cancellation);
    }

    /// <summary>Adds the objects of a chain. False if some are unknown.</summary>
    public static async Task<bool> ReadAsync(VolumeBackup backup, BackupChain chain, ObjectSizes objects, CancellationToken cancellation)
    {
        var isIntact = chain.Summary is not null;
        await foreach (var (_, content) in backup.ReadFramesAsync(chain.Summary ?? [], cancellation))
        {
            if (content is null || !CatalogRows.AreValid(content)) isIntact = false;
            else Add(content, objects);
        }

        return isIntact;
    }

    private static void Add(byte[] batch, ObjectSizes objects)
    {
        for (var rows = new RowBatchReader(batch); rows.MoveNext() && rows.Key[0] == CatalogRows.ObjectKind;)
        {
            var (id, bytes) = CatalogRows.ReadObject(rows.Key, rows.Value);
            objects[id] = bytes;
        }
    }
}
