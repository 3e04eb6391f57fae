using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Store;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>The free space of a volume: what the nodes last reported, less the bytes that were written since.</summary>
/// <remarks>Any thread may read it; only one updates it.</remarks>
internal sealed class VolumeSpace(VolumePeers peers, OwedSlices owed, StorageSurvey survey, SliceWrites writes)
{
    /// <summary>Assumed free space until enough nodes have reported.</summary>
    private const long UnknownBytes = 1L << 30;

    private Reported _reported = new(new StoreSpace(UnknownBytes, UnknownBytes, UnknownBytes), null, 0);

    /// <summary>
    /// Whether the nodes have only space for journal entries that free space. Then nothing is available, however much fits into slices.
    /// </summary>
    public Func<bool> JournalIsFull { get; set; } = () => false;

    /// <summary>
    /// Space that is kept for the next checkpoint. Without a checkpoint the journal grows forever, also when files are removed.
    /// </summary>
    public Func<long> ReservedBytes { get; set; } = () => 0;

    /// <summary>
    /// Subtracts the bytes that were written since the last reports, so that a fast writer does not fill the disks before the
    /// next ones.
    /// </summary>
    public StoreSpace Current
    {
        get
        {
            var reported = Volatile.Read(ref _reported);
            var left = JournalIsFull() ? 0
                : LeftOf(reported)?.UsableBytes ?? Math.Max(0, reported.Space.AvailableBytes - WrittenSince(reported));
            return reported.Space with { FreeBytes = left, AvailableBytes = left };
        }
    }

    /// <inheritdoc cref="ISliceStorage.ContentSpace"/>
    public ContentSpace? Content
    {
        get
        {
            if (LeftOf(Volatile.Read(ref _reported)) is not { } content) return null;
            if (!JournalIsFull()) return content;

            // A node refuses slices before it refuses entries. So if there is space for content, other nodes lack it for the journal.
            return content.OnDataNodes.IsNearlyFull
                ? content with { AvailableBytes = Math.Min(0, content.AvailableBytes) }
                : content with { LimitBytes = 0 };
        }
    }

    /// <summary>Updates the free space from new reports of the nodes.</summary>
    /// <param name="ask">Requests the reports of all nodes.</param>
    public async Task UpdateAsync(Func<Task> ask)
    {
        var writtenBytes = writes.WrittenBytes;
        await ask();
        if (Find() is { } content) Volatile.Write(ref _reported, new Reported(content.ForClients, content, writtenBytes));
    }

    /// <summary>
    /// For a takeover, where the first update waits for a dead node. Shows what the others have reported, if that is ample. It still
    /// counts as assumed: a node that is only slow may have more, so no history is deleted because of it.
    /// </summary>
    public void AssumeFromFirstReports()
    {
        if (Volatile.Read(ref _reported) is not { Content: null } assumed || Find()?.ForClients is not { } space) return;
        var left = space.AvailableBytes - ReservedBytes();
        if (left > UnknownBytes)
            Interlocked.CompareExchange(ref _reported, assumed with { Space = new StoreSpace(space.TotalBytes, left, left) }, assumed);
    }

    private ContentSpace? Find() => peers.Record.Layout is { } layout ? survey.FindSpace(layout) : NodeSpace.Decide(peers, owed);

    private long WrittenSince(Reported reported) => writes.WrittenBytes - reported.WrittenBytes;

    // Null while the space is only assumed. Nothing is reserved of that, because the checkpoint of a large volume alone exceeds it.
    private ContentSpace? LeftOf(Reported reported)
    {
        if (reported.Content is not { } content) return null;

        var (written, reserved) = (WrittenSince(reported), ReservedBytes());
        return content with
        {
            AvailableBytes = Math.Max(Math.Min(0, content.AvailableBytes), content.AvailableBytes - written - reserved),
            LimitBytes = Math.Max(0, content.LimitBytes - written - (content.IsLimitOfWitness ? 0 : reserved)),
        };
    }

    private sealed record Reported(StoreSpace Space, ContentSpace? Content, long WrittenBytes);
}
