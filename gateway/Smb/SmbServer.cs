using System.Collections.Immutable;
using System.Net;
using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.Identity.Users;
using Gateway.Network.Sockets;
using Gateway.Smb.Authentication;
using Gateway.Smb.Opens;
using Gateway.Smb.Pipes;
using Gateway.Smb.Sessions;
using Gateway.Smb.Trees;
using Gateway.Telemetry.Metrics;
using Microsoft.Extensions.Logging;

namespace Gateway.Smb;

/// <summary>What all connections of the SMB server share (MS-SMB2 3.3.1.5).</summary>
internal sealed partial class SmbServer(
    SmbServerOptions options,
    ShareTable shares,
    Authenticator authenticator,
    SidMap sids,
    TransferMemory memory,
    GatewayMetrics metrics,
    TimeProvider time,
    ILogger logger)
{
    private PipeServer? _pipes;

    public SmbServerOptions Options { get; } = options;

    public SmbLimits Limits => Options.Limits;

    public ShareTable Shares { get; } = shares;

    /// <summary>
    /// Called with the name of a requested share that is not served here, and the client's address. Must not block or throw.
    /// </summary>
    public Action<string, IPAddress>? ShareMissed { get; set; }

    /// <summary>Returns true for the name of a share whose volume is on its way to this server. Must not block or throw.</summary>
    public Func<string, bool> IsShareExpected { get; set; } = _ => false;

    /// <summary>What the port listens on. Clients are offered no other addresses for their channels.</summary>
    public IPAddress? ListenAddress { get; set; }

    public Authenticator Authenticator { get; } = authenticator;

    /// <summary>Clients may log on without a password.</summary>
    public bool AdmitsAnonymous => Options.AllowsAnonymousList || Authenticator.AdmitsGuests;

    /// <summary>Maps users and groups to SIDs.</summary>
    public SidMap Sids { get; } = sids;

    public SessionTable Sessions { get; } = new();

    public SmbOpenTable Opens { get; } = new(time, options.Limits);

    public SmbCommands Commands { get; } = new(options.OffersTestControls);

    public GatewayMetrics Metrics { get; } = metrics;

    public TimeProvider Time { get; } = time;

    public ILogger Logger { get; } = logger;

    public SmbRequestPool Requests { get; } = new();

    /// <summary>Shared with other protocols.</summary>
    public TransferMemory Memory { get; } = memory;

    /// <summary>The budget for requests that were answered with STATUS_PENDING.</summary>
    public TransferBudget PendingBudget { get; } = new(options.Limits.PendingBytesMax);

    /// <summary>Bytes one connection may hold now.</summary>
    public long ConnectionShareBytes => Memory.ShareBytes(Limits.ConnectionBytesMax);

    /// <summary>How long a connection may hold memory without progress. Shorter while others wait for memory.</summary>
    public TimeSpan StallMax => Memory.IsWanted ? Limits.StallWantedMax : Limits.StallMax;

    /// <summary>Returns the gids of the groups that have a name; the same object while they do not change.</summary>
    public Func<IReadOnlyDictionary<string, uint>> GroupNames { get; set; } = () => ImmutableDictionary<string, uint>.Empty;

    /// <summary>The named pipes of IPC$.</summary>
    public PipeServer Pipes => LazyInitializer.EnsureInitialized(ref _pipes, () => new PipeServer(new SmbServerDirectory(this)));

    /// <summary>
    /// Moves the reservation of a request that will wait indefinitely from the transfer budget to the pending budget. False if that is
    /// exhausted.
    /// </summary>
    public bool TryHoldPending(SmbRequest request)
    {
        var bytes = request.HoldsLargeBuffers ? request.RequestCharge + request.ResponseCharge : SmbLimits.MessageOverheadBytes;
        if (!PendingBudget.TryTake(bytes)) return false;

        ReturnTransferRoom(request);
        request.PendingCharge = bytes;
        return true;
    }

    /// <summary>Releases the request's reservations and memory.</summary>
    public void Discard(SmbRequest request)
    {
        if (request.PendingCharge > 0)
            PendingBudget.Return(request.PendingCharge);
        else
            ReturnTransferRoom(request);
        Requests.Return(request);
    }

    private void ReturnTransferRoom(SmbRequest request)
    {
        if (request.RequestCharge > 0) Memory.Requests.Return(request.RequestCharge);
        if (request.ResponseCharge > 0) Memory.Replies.Return(request.ResponseCharge);
    }

    /// <summary>The user's identity for access checks.</summary>
    public SecurityToken TokenOf(AuthenticatedUser user, SmbSession session)
    {
        var origin = new Origin("SMB", user.IsAnonymous ? AuthenticatedUser.GuestName : user.Name, session.ClientAddress.ToPlainText());
        return new SecurityToken(user.ToCaller() with { Origin = origin }, Sids, user.IsAnonymous);
    }

    /// <summary>
    /// Ends a session, once: new requests are refused, its trees are disconnected, and its opens are closed or kept for a reconnect
    /// (MS-SMB2 3.3.5.6, 3.3.7.1).
    /// </summary>
    public async ValueTask EndSessionAsync(SmbSession session, bool keepsDurable)
    {
        if (!session.TryEnd()) return;

        Sessions.BeginEnd(session);
        try
        {
            foreach (var channel in session.ClearChannels()) channel.Connection.Leave(session);
            await Opens.EndAsync(session, keepsDurable);
            foreach (var tree in session.Trees.Clear()) tree.Disconnect();
        }
        finally
        {
            Sessions.CompleteEnd(session);
            session.CompleteEnd();
        }
    }

    /// <summary>
    /// Ends the previous session of a reconnecting client, or waits until it has ended. Its opens must not block the new session, and the
    /// durable ones must be ready to be reconnected (MS-SMB2 3.3.5.5.3).
    /// </summary>
    public async ValueTask EndPreviousAsync(ulong id, SmbSession successor)
    {
        if (id == 0 || id == successor.Id || successor.IsAnonymous) return;
        if (!Sessions.TryGetEvenEnding(id, out var previous)
            || previous.State == SmbSessionState.InProgress
            || !previous.IsOfUser(successor.User))
        {
            return;
        }

        await EndSessionAsync(previous, keepsDurable: true);
        await previous.Ended;
    }

    /// <summary>
    /// A client that has closed all connections of a session may reconnect one of its opens before the server has noticed the close. The
    /// session is ended first, so that the reconnect succeeds.
    /// </summary>
    public async ValueTask EndIfLeftAsync(SmbSession? session)
    {
        if (session is null || session.Channels.Any(channel => !channel.Connection.IsLeft)) return;

        await EndSessionAsync(session, keepsDurable: true);
        await session.Ended;
    }
}
