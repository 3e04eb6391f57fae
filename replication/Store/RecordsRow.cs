using Gateway.Replication.Rows;

namespace Gateway.Replication.Store;

/// <summary>The row in which a volume keeps a copy of the control plane. The store does not interpret it.</summary>
public static class RecordsRow
{
    public const int BytesMax = RowLimits.ValueBytesMax;

    /// <summary>Null if the volume has none.</summary>
    public static byte[]? Read(IVolumeStore store)
    {
        using var rows = store.OpenSnapshot();
        return Read(rows);
    }

    /// <inheritdoc cref="Read(IVolumeStore)"/>
    public static byte[]? Read(IRowReader rows) => rows.TryGet(StoreKeys.Records, out var value) ? value.ToArray() : null;

    /// <summary>Full nodes accept it too, so that a revoked permission does not survive in the old copy.</summary>
    public static ValueTask<StoreOutcome> WriteAsync(IVolumeStore store, byte[] value, CancellationToken cancellation) =>
        store.ExecuteAsync(new SystemRowChange().Put(StoreKeys.Records.ToArray(), value), cancellation);
}
