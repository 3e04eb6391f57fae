using Gateway.Replication.Quorum;

namespace Gateway.Replication.Nodes;

/// <summary>Keeps a copy from being overwritten by a second history (quorum-protocol.md §9.6). For the journal thread.</summary>
internal sealed class HistoryGuard(NodeCore core, NodeDirectory directory, TimeProvider time)
{
    private static readonly TimeSpan MarkAge = TimeSpan.FromMilliseconds(100);

    private long _marked;

    /// <summary>To be called after each flush and before its replies, and when the thread ends.</summary>
    /// <exception cref="DivergedException">
    /// The node must end. Requests for slices do not pass the journal thread, and the owner would discard those of this history.
    /// </exception>
    public void Check(bool isLast)
    {
        if (core.HasDiverged)
        {
            DivergedMark.Set(directory.Disk);
            throw new DivergedException(core.LastAlarm!);
        }

        if (core.CommitHint <= directory.Committed.Index || !isLast && time.GetElapsedTime(_marked) < MarkAge) return;

        _marked = time.GetTimestamp();
        directory.Committed.Write(core.CommitHint, directory.Journal);
    }
}
