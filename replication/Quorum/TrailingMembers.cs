using Gateway.Replication.Journal;

namespace Gateway.Replication.Quorum;

/// <summary>
/// Decides which members get new entries a little later, several at once. On a disk that all share, their flushes would only delay those of
/// the majority (ADR 28). Long entries go to them right after the commit, when the disk is free until the clients' next changes.
/// </summary>
internal sealed class TrailingMembers
{
    /// <summary>From here on the bytes cost more than the flush, so waiting for further entries saves little.</summary>
    private const long BytesMax = 64 << 10;

    private readonly OwnerContext _context;
    private readonly Func<MemberStream, bool> _isAhead;
    private ulong _match;

    public TrailingMembers(OwnerContext context) => (_context, _isAhead) = (context, IsAhead);

    /// <summary>True when the member lacks entries that can wait until its next heartbeat, or until more is committed.</summary>
    public bool Trails(MemberStream stream)
    {
        var (options, ring) = (_context.Options, _context.Ring);
        if (!options.MembersShareDisk || !stream.IsSteady || !ring.Holds(stream.Next)) return false;
        if (_context.Now - stream.LastAppendAt >= options.CommitNewsNanoseconds) return false;

        // Other entries are rare, and after the last one of an epoch no heartbeat follows.
        if (ring[ring.LastIndex].Type != JournalEntryType.Transaction) return false;

        _match = stream.Match;
        return _context.Voters.IsHeldByMajorities(_isAhead)
            && ring.BytesBetween(stream.Next - 1, _context.CommitIndex, BytesMax) <= BytesMax;
    }

    // A member that hangs soon has less than the one that trails. So it delays one commit only.
    private bool IsAhead(MemberStream other) => other.IsSteady && other.Next > _context.Ring.LastIndex && other.Match >= _match;
}
