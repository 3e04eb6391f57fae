using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.Protocol.Smb2;
using Gateway.Smb.Connections;
using Gateway.Smb.Sessions;

namespace Gateway.Smb.Opens;

// Sends oplock and lease breaks (MS-SMB2 3.3.4.6 and 3.3.4.7).
internal sealed partial class SmbOpen : IOpenHolder
{
    private readonly HeldBreaks _breaks = new();

    /// <summary>Called under locks of the file system, so it takes no lock of its own.</summary>
    public bool IsConnected => _state is State.Opening or State.Connected;

    public void Recall(CachingRecall recall)
    {
        if (recall.Lease is { } lease) BreakLease(lease, recall.From, recall.To, recall.Epoch, recall.NeedsAcknowledgement);
        else BreakOplock(recall.Open, CachingRules.LevelOf(recall.To));
    }

    private void BreakOplock(Open open, OplockLevel to)
    {
        var body = new byte[OplockBreak.BodyBytes];
        new OplockBreak((Smb2OplockLevel)to, Id).Write(body);
        var delivery = new BreakDelivery(
            Tree.Session.Server, OwnWays, body, () => open.Caching.OplockBreaking, () => GiveUp(open));
        _breaks.Send(delivery.Send);
    }

    private void BreakLease(Lease lease, LeaseState from, LeaseState to, ushort epoch, bool acknowledge)
    {
        var body = new byte[LeaseBreakNotification.BodyBytes];
        new LeaseBreakNotification(
            lease.Key,
            (Smb2LeaseState)from,
            (Smb2LeaseState)to,
            acknowledge ? Smb2LeaseFlags.AcknowledgementRequired : Smb2LeaseFlags.None,
            lease.Version == 1 ? (ushort)0 : epoch).Write(body);
        var delivery = new BreakDelivery(
            Tree.Session.Server, WaysOfClient, body, () => acknowledge && lease.Breaking, () => GiveUp(lease));
        _breaks.Send(delivery.Send);
    }

    /// <summary>Allows breaks to be sent: the CREATE has been answered, or its message is waiting.</summary>
    internal void ReleaseBreaks() => _breaks.Release();

    /// <summary>
    /// A lease belongs to the client, not to a session. Windows and Samba send its breaks on the client's first connection, and clients
    /// expect them there. MS-SMB2 3.3.4.7 requires only that a connection of the opens is available. Only the user's own connections count,
    /// because any client can claim a ClientGuid.
    /// </summary>
    private IEnumerable<(SmbSession Session, SmbConnection Connection)> WaysOfClient() =>
        _session is { } session
            ? session.Server.Sessions.OfClient(session.ClientGuid).Where(own => own.IsOfUser(session.User)).SelectMany(Ways)
                .Concat(Ways(session))
            : [];

    private IEnumerable<(SmbSession Session, SmbConnection Connection)> OwnWays() => _session is { } session ? Ways(session) : [];

    private static IEnumerable<(SmbSession Session, SmbConnection Connection)> Ways(SmbSession session) =>
        session.Channels.Select(channel => (session, channel.Connection));

    // An unreachable client has lost its cache with its connections, except for opens that wait for it to reconnect.
    private void GiveUp(Open open)
    {
        if (!IsPersistent)
            _ = open.Caching.AcknowledgeOplockAsync(OplockLevel.None).AsTask();
    }

    private void GiveUp(Lease lease)
    {
        if (!IsPersistent)
            _ = lease.AcknowledgeAsync(LeaseState.None).AsTask();
    }

    public void Closed(Open open)
    {
        if (TryEnd())
            Leave();
    }
}
