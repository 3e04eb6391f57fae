namespace Gateway.Replication.Quorum;

/// <summary>
/// Decides which replies an owner may trust: those that know no higher epoch or generation, come from the copy in the control record,
/// and have the present nonce of that copy (quorum-protocol.md §9).
/// </summary>
internal sealed class ReplyGate(OwnerContext context, JournalRecovery recovery)
{
    public ulong HighestPromise { get; private set; } = context.Record.Epoch;

    public bool Accept(MemberStream stream, in ReplyHeader header)
    {
        // This copy may have committed entries that a forced recovery gave up. It must never become a member (quorum-protocol.md §8.7).
        if (header.Incarnation != stream.Member.Incarnation && RecoveryEra.IsBefore(header.ConfigGeneration, context.Record)) return false;

        HighestPromise = Math.Max(HighestPromise, header.PromisedEpoch);
        if (header.PromisedEpoch > context.Record.Epoch || header.Status == NodeStatus.Fenced)
        {
            context.Stop(OwnerStopReason.Fenced);
            return false;
        }

        if (header.ConfigGeneration > context.Record.ConfigGeneration)
        {
            context.Stop(OwnerStopReason.OldConfiguration);
            return false;
        }

        if (header.SentAt < stream.ReplacedAt) return false;

        if (header.Incarnation != stream.Member.Incarnation)
        {
            if (header.Status == NodeStatus.OtherIncarnation) NoteOtherCopy(stream, header.Incarnation);
            return false;
        }

        if (header.Status == NodeStatus.Retired) return false;

        if (header.Status is NodeStatus.NotAdmitted)
        {
            if (context.Now - stream.AdmitSentAt >= context.Options.HeartbeatNanoseconds) Admit(stream);
            return false;
        }

        return header.Status != NodeStatus.OldConfiguration && AcceptNonce(stream, header);
    }

    // An acknowledgement from before the damage says nothing about what the copy has now (quorum-protocol.md §9.3).
    private bool AcceptNonce(MemberStream stream, in ReplyHeader header)
    {
        if (header.Nonce != stream.Nonce && context.Rules.CheckNonce)
        {
            if (header.Nonce < stream.Nonce) return false;

            stream.Damaged(header.Nonce, context.Now);
            recovery.Forget(stream.Slot);
            if (context.Stopped != OwnerStopReason.None) return false;
        }

        stream.LastReplyAt = context.Now;
        stream.Limbo = header.Limbo;
        stream.Stalled = header.Stalled;
        var hadRoom = stream.HasRoom;
        stream.Space = header.Space;
        if (stream.HasRoom != hadRoom) context.UpdateFreeSpace();
        return true;
    }

    private void NoteOtherCopy(MemberStream stream, ulong incarnation)
    {
        if (context.Now - stream.AdmitSentAt < context.Options.HeartbeatNanoseconds) return;

        if (!stream.Counts)
        {
            // No record names a learner yet, so the owner takes whatever copy the node has.
            stream.Replace(incarnation, context.Now);
            Admit(stream);
            return;
        }

        // A replacement raises the generation. Before a majority has accepted the record, that could make an old one look new
        // (quorum-protocol.md §8.3).
        if (!recovery.Done) return;

        stream.AdmitSentAt = context.Now;
        context.Emit(new OwnerEffect(OwnerEffectKind.MemberChanged)
        {
            Member = stream.Slot,
            Incarnation = incarnation,
        });
    }

    public void Admit(MemberStream stream)
    {
        stream.AdmitSentAt = context.Now;
        context.Send(stream, new AdmitRequest { Header = context.Header(stream) });
    }
}
