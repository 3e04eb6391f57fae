namespace Gateway.Replication.Store.Layers;

/// <summary>Keeps the layers of a checkpoint few and small. It reads them from the nodes, so it needs no snapshot of the rows.</summary>
internal static class LayerCompaction
{
    /// <summary>So many deltas of a level become one of the next.</summary>
    private const int DeltasPerLevel = 8;

    /// <summary>Merges what is due. Null if a slice cannot be read or written, or if a new base does not add up.</summary>
    public static async Task<Checkpoint?> RunAsync(Checkpoint checkpoint, LayerWriter writer, CancellationToken cancellation)
    {
        var layers = checkpoint.Layers;
        var (first, level) = checkpoint.Bytes >= 2 * layers[0].Bytes || checkpoint.Changes > 2 * checkpoint.Count ? (0, 0) : Choose(layers);
        if (first == layers.Count - 1) return checkpoint;

        var changes = LayerMerge.ReadAsync([.. layers.Skip(first).Select(writer.Read)], keepsDeletions: first > 0, cancellation);
        if (await writer.WriteAsync(changes) is not { } merged) return null;
        if (first > 0) return checkpoint with { Layers = [.. layers.Take(first), merged with { Level = (byte)level }] };
        return writer.Sum == checkpoint.Sum ? checkpoint with { Layers = [merged], BaseIndex = checkpoint.Position.Index } : null;
    }

    // Like the carry in counting: the newest delta may fill several levels at once.
    private static (int First, int Level) Choose(IReadOnlyList<CheckpointLayer> layers)
    {
        const int others = DeltasPerLevel - 1;
        var (first, level) = (layers.Count - 1, 0);
        while (first > others && layers[first - others].Level == level) (first, level) = (first - others, level + 1);
        return (first, level);
    }
}
