namespace Gateway.Replication.Store;

/// <summary>
/// Waits for the sequencer's next turn. A lone writer waits for each change, so every wake-up lowers its rate. On a fast disk the sequencer
/// therefore polls for the commit, and then for the writer's next change (ADR 28). Sequencer only.
/// </summary>
internal sealed class SequencerWait(SequencerInbox inbox, BatchFlow flow)
{
    /// <summary>With one processor, or a quota of one, polling takes its time from the threads that it waits for.</summary>
    private static readonly bool MayPoll = Environment.ProcessorCount > 1;

    private readonly PollTime _commit = new();
    private readonly PollTime _change = new();
    private bool _awaitsChange;

    /// <param name="waits">False when the sequencer has work left.</param>
    /// <param name="turn">The last turn, which becomes the next.</param>
    public void Take(bool waits, SequencerTurn turn)
    {
        if (turn.IsInBurst) TakeMoreOfBurst(waits, turn);
        else TakeNext(waits, turn);
    }

    // It must not sleep: the open batch is sealed in the turn that sees the end of the burst.
    private void TakeMoreOfBurst(bool waits, SequencerTurn turn)
    {
        if (waits) inbox.PollBurst();
        inbox.Take(wait: false, turn);
    }

    private void TakeNext(bool waits, SequencerTurn turn)
    {
        if (waits && MayPoll && flow.Oldest is null) inbox.ExpectBurst();

        var awaitsCommit = waits && MayPoll && flow.HasLoneWriter;
        var waited = awaitsCommit ? inbox.Poll(_commit.Longest) : TimeSpan.Zero;
        if (waits && _awaitsChange && flow.Oldest is null) _change.Note(inbox.Poll(_change.Longest));
        inbox.Take(waits, turn);

        // A second writer ends the wait early, which says nothing about the journal.
        var isCommitted = awaitsCommit && turn.Committed.Count > 0;
        if (isCommitted) _commit.Note(waited);
        _awaitsChange = isCommitted && _commit.Longest > TimeSpan.Zero;
    }
}
