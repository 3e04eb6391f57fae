using System.Buffers;
using Gateway.Replication.Journal;
using Gateway.Replication.Rows;

namespace Gateway.Replication.Backups;

/// <summary>Puts the entries of the next point into frames.</summary>
internal sealed class JournalSender(IBackupSource source, PackWriter packs, Backlog backlog, LeftOutSlices leftOut, BackupRules rules)
{
    private List<FramePlace> _frames = [];
    private long _bytes;

    /// <summary>False if the journal no longer has the first position, or has another history there.</summary>
    public async Task<bool> TrySendAsync(AppliedPosition after, AppliedPosition end, CancellationToken cancellation)
    {
        var frame = new ArrayBufferWriter<byte>();
        (_frames, _bytes) = ([], 0);
        await foreach (var entry in source.ReadJournalAsync(after.Index, end.Index, cancellation))
        {
            if (rules.ComparesJournals && !JournalChain.Follows(after.Chain, entry)) return false;
            after = new AppliedPosition(entry.Index, entry.Epoch, entry.Chain);
            await leftOut.FollowAsync(entry, cancellation);
            backlog.Follow(entry);
            JournalFrame.Write(entry, frame);
            if (frame.WrittenCount >= JournalFrame.Bytes || after.Index == end.Index) await CutAsync(frame, cancellation);
        }

        return rules.ComparesJournals ? after == end : after.Index == end.Index;
    }

    /// <summary>The frames that no point has yet, and the bytes of their entries.</summary>
    public (List<FramePlace> Frames, long Bytes) Take()
    {
        var taken = (_frames, _bytes);
        (_frames, _bytes) = ([], 0);
        return taken;
    }

    private async Task CutAsync(ArrayBufferWriter<byte> frame, CancellationToken cancellation)
    {
        _frames.Add(await packs.AddAsync(frame.WrittenMemory, cancellation));
        _bytes += frame.WrittenCount;
        frame.ResetWrittenCount();
    }
}
