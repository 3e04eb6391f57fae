using Gateway.Replication.Journal;

namespace Gateway.Replication.Quorum;

/// <summary>
/// Lets every member's log catch up with the owner's and stay caught up (quorum-protocol.md §4.3). Sends entries of the shared ring
/// without waiting for replies, and goes back when a log does not match. Fetches older entries from another member, or installs a base
/// if all of them have trimmed these entries.
/// </summary>
internal sealed class JournalFeed(OwnerContext context)
{
    private readonly TrailingMembers _trailing = new(context);

    /// <summary>Sends entries as far as the window allows, and a heartbeat when one is due.</summary>
    public void Pump(MemberStream stream)
    {
        if (context.EpochStartIndex == 0) return;

        if (stream.CatchUp is { } catchUp && context.Now - catchUp.SentAt >= context.Options.RetryNanoseconds)
            stream.CatchUp = null;

        stream.Trails = _trailing.Trails(stream);
        if (stream.CatchUp is null && !stream.Trails) SendEntries(stream);
        if (context.Now >= context.HeartbeatDue(stream)) SendHeartbeat(stream);
        SendTrim(stream);
    }

    /// <summary>
    /// If something was just sent to a member, sends the others their heartbeats now instead of a little later. So an idle owner wakes
    /// once for all members.
    /// </summary>
    public void AlignHeartbeats()
    {
        if (context.EpochStartIndex == 0) return;

        var hasSent = false;
        foreach (var stream in context.Streams) hasSent |= stream.LastAppendAt == context.Now;
        if (!hasSent) return;

        foreach (var stream in context.Streams)
        {
            if (context.Now - stream.LastAppendAt >= context.Options.HeartbeatNanoseconds / 2) SendHeartbeat(stream);
        }
    }

    public void OnAppend(MemberStream stream, AppendReply reply)
    {
        var sentAt = reply.Header.SentAt;
        context.Lease.OnGranted(stream, sentAt);
        if (!reply.Matched)
        {
            // It has less than it acknowledged. The higher nonce in the next append sends it into limbo (quorum-protocol.md §9.5).
            if (reply.Position.Index < stream.Match && sentAt > stream.MatchedAt && context.Rules.NoticeRollback)
                stream.Damaged(stream.Nonce + 1, context.Now);
            if (sentAt >= stream.ModeSince) GoBack(stream, reply.Position);
            return;
        }

        // The node has committed entries, or a base, after the end of this log: this owner has never seen these entries.
        if (reply.Position.Index > context.Ring.LastIndex)
        {
            context.Stop(OwnerStopReason.HistoryLost);
            return;
        }

        // The same index with another epoch is no match, whatever made the member append it.
        if (!context.Ring.Agrees(reply.Position))
        {
            if (sentAt >= stream.ModeSince) GoBack(stream, reply.Position);
            return;
        }

        stream.Matched(reply.Position, context.Now);
        if (!stream.Counts) stream.CaughtUp = IsCaughtUp(stream);
    }

    public void OnFull(MemberStream stream, long sentAt)
    {
        context.Lease.OnGranted(stream, sentAt);
        if (sentAt >= stream.ModeSince) stream.BecomeFull(context.Now, 2 * context.Options.RetryNanoseconds);
    }

    /// <summary>Handles the reply to a fetch for members that are behind the ring.</summary>
    public void OnFetched(MemberStream source, FetchReply reply)
    {
        // Recovery sent fetches too, and the entries that they returned may have been given up since. So only fetches of this epoch count.
        if (reply.Header.SentAt <= context.EpochBeganAt) return;

        foreach (var stream in context.Streams)
        {
            // A late reply to an earlier attempt is just as good, because committed entries never change.
            if (stream.CatchUp is { InstallsBase: false } catchUp && catchUp.Source == source.Slot
                && catchUp.FromIndex == reply.FromIndex)
            {
                Forward(stream, reply);
                return;
            }
        }
    }

    public void OnBaseInstalled(MemberStream stream, long sentAt)
    {
        if (stream.CatchUp is not { InstallsBase: true } catchUp || catchUp.SentAt != sentAt) return;

        stream.CatchUp = null;
        stream.ProbeFrom(catchUp.FromIndex, context.Now);
    }

    private bool IsCaughtUp(MemberStream learner) => learner.Limbo == LimboReason.None
        && context.Ring.BytesBetween(learner.Match, context.Ring.LastIndex, context.Options.LearnerBehindBytesMax)
            <= context.Options.LearnerBehindBytesMax;

    private void GoBack(MemberStream stream, EntryId position)
    {
        var start = context.Ring.Start;
        ulong next;
        if (position.Index >= start.Index && position.Epoch >= start.Epoch)
        {
            next = context.Ring.LastNotBeyond(position) + 1;
        }
        else
        {
            next = Math.Min(position.Index, start.Index) + 1;
            next -= Math.Min(next - 1, stream.StepBack() / 2);
        }

        stream.CatchUp = null;
        stream.ProbeFrom(next, context.Now);
    }

    private void SendEntries(MemberStream stream)
    {
        if (stream.Full && context.Now < stream.FullRetryAt) return;
        while (stream.Next <= context.Ring.LastIndex && stream.WindowHasRoom
            && stream.InFlightBytes < context.Options.InFlightBytesMax)
        {
            if (stream.Next <= context.Ring.Start.Index)
            {
                SendCatchUp(stream);
                return;
            }

            if (stream.Probing) return;

            var run = context.Ring.Run(
                stream.Next, context.Options.AppendBytesMax, context.Options.AppendEntriesMax);
            SendAppend(stream, context.Ring.IdOf(stream.Next - 1), run);
            if (stream.Full) return;
        }
    }

    // Names the entry that was sent last, so that the reply shows whether something was lost. If that entry is older than the ring, its
    // epoch may be unknown. The reply renews the owner lease in any case.
    private void SendHeartbeat(MemberStream stream)
    {
        if (stream.Next > context.Ring.Start.Index) SendAppend(stream, context.Ring.IdOf(stream.Next - 1), default);
        else SendAppend(stream, stream.LastSent.Index + 1 == stream.Next ? stream.LastSent : stream.MatchId, default);
    }

    private void SendAppend(MemberStream stream, EntryId previous, ReadOnlyMemory<JournalEntry> entries)
    {
        (stream.LastAppendAt, stream.CommitSent) = (context.Now, context.CommitIndex);
        if (!entries.IsEmpty)
        {
            long bytes = 0;
            foreach (var entry in entries.Span) bytes += entry.Payload.Length;
            stream.Sent(entries.Span[^1].Id, bytes);
        }

        context.Send(stream, new AppendRequest
        {
            Header = context.Header(stream),
            Previous = previous,
            Entries = entries,
            CommitIndex = context.CommitIndex,
            EpochStartIndex = context.EpochStartIndex,
            EchoNonce = stream.Nonce,
            LeaseCutMilliseconds = context.Lease.NextCut(),
        });
    }

    private void SendCatchUp(MemberStream stream)
    {
        if (Source(stream) is not { } source) return;

        stream.CatchUp = new CatchUp(source.Slot, stream.Next, context.Now);
        context.Send(source, new FetchRequest
        {
            Header = context.Header(source),
            FromIndex = stream.Next,
            ToIndex = Math.Min(context.CommitIndex, context.Ring.Start.Index),
            BytesMax = context.Options.AppendBytesMax,
        });
    }

    // Among the members that have everything before the ring, returns the one that replied last.
    private MemberStream? Source(MemberStream behind)
    {
        MemberStream? best = null;
        foreach (var stream in context.Streams)
        {
            if (stream == behind || stream.Match < context.Ring.Start.Index) continue;
            if (best is null || stream.LastReplyAt > best.LastReplyAt) best = stream;
        }

        return best;
    }

    private void Forward(MemberStream stream, FetchReply reply)
    {
        stream.CatchUp = null;
        if (reply.FromIndex != stream.Next) return;
        if (reply.Previous is { } previous && !reply.Entries.IsEmpty)
        {
            SendAppend(stream, previous, reply.Entries);
        }
        else if (reply.Next == EntryPresence.Trimmed)
        {
            stream.CatchUp = new CatchUp(stream.Slot, reply.Base.Index + 1, context.Now) { InstallsBase = true };
            context.Send(stream, new InstallBaseRequest { Header = context.Header(stream), Base = reply.Base });
        }
    }

    private void SendTrim(MemberStream stream)
    {
        if (context.TrimUpTo <= stream.TrimSentUpTo || stream.Match < context.TrimCheckpointIndex) return;
        if (context.CommitIndex < context.TrimCheckpointIndex) return;

        // The node trims only entries that it knows to be committed. The heartbeat tells it.
        SendHeartbeat(stream);
        stream.TrimSentUpTo = context.TrimUpTo;
        context.Send(stream, new TrimRequest
        {
            Header = context.Header(stream),
            UpToIndex = context.TrimUpTo,
            CheckpointIndex = context.TrimCheckpointIndex,
        });
    }
}
