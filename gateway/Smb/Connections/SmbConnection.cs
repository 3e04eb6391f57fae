using System.Net;
using Gateway.Network.Sockets;
using Gateway.Protocol.Smb2;
using Gateway.Smb.Sessions;
using Gateway.Telemetry.Metrics;

namespace Gateway.Smb.Connections;

/// <summary>
/// One TCP connection of a client (MS-SMB2 3.3.1.7): reads messages, runs them at the same time, and answers each when it has ended.
/// </summary>
/// <remarks>
/// Threading: one thread at a time starts messages, in the order of their arrival. They may end on any thread.
/// </remarks>
internal sealed partial class SmbConnection : IDisposable
{
    private readonly TcpConnection _connection;
    private readonly FrameAssembler _assembler;
    private readonly MessageReader<SmbRequest, OutgoingFrame> _reader;
    private readonly ResponseQueue _responses;
    private readonly CancellationTokenSource _abort = new();
    private readonly long _openedTimestamp;
    private long _requests;

    private int _refusals;
    private int _aborted;

    public SmbConnection(SmbServer server, TcpConnection connection, long id)
    {
        Server = server;
        Id = id;
        _connection = connection;
        _responses = new ResponseQueue(server, connection, Abort);
        Flow = new RequestFlow(this, _responses);
        _assembler = new FrameAssembler(server.Requests);
        _reader = new MessageReader<SmbRequest, OutgoingFrame>(
            connection, _assembler, _responses, server.Memory.Requests, server.Time);
        _openedTimestamp = server.Time.GetTimestamp();
    }

    public SmbServer Server { get; }

    /// <summary>Unique within the process.</summary>
    public long Id { get; }

    /// <summary>The client's address. IPv4-mapped IPv6 addresses are given as IPv4.</summary>
    public IPEndPoint Remote => _connection.Remote;

    public IPEndPoint Local => _connection.Local;

    /// <summary>What the client and the server have agreed on.</summary>
    public Negotiation Negotiation { get; private set; } = Negotiation.None;

    public Smb2Dialect Dialect => Negotiation.Dialect;

    public Guid ClientGuid => Negotiation.ClientGuid;

    /// <summary>True when a request may cost several credits and be larger than 64 KiB.</summary>
    public bool IsMultiCredit => Negotiation.IsMultiCredit;

    /// <summary>The number of zeros before the data of READ responses. Only a client under test asks for them.</summary>
    public int ReadPaddingBytes { get; set; }

    /// <summary>The peer is treated as unresponsive, whatever the kernel reports. Only a test client requests this.</summary>
    public bool PretendsSilence { get; set; }

    /// <summary>Executes the messages of the connection.</summary>
    internal RequestFlow Flow { get; }

    public bool IsAlive => Volatile.Read(ref _aborted) == 0;

    /// <summary>The connection has ended, or its client has closed it and that was not read yet.</summary>
    public bool IsLeft => !IsAlive || _connection.HasPeerClosed();

    /// <summary>Serves until the peer closes, breaks the protocol, stalls, or the server stops.</summary>
    /// <remarks>Never throws because of what the peer does.</remarks>
    public async Task RunAsync()
    {
        try
        {
            await _reader.RunAsync(
                message => Flow.AcceptAsync(message, _abort.Token), Server.Metrics.SmbReceived, _abort.Token);
        }
        catch (SmbViolationException violation)
        {
            Violate(violation.Message);
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            Abort();
        }
        finally
        {
            if (_assembler.TakePartial() is { } partial) Server.Discard(partial);
            await EndAsync();
        }
    }

    /// <summary>Ends the connection now: cancels running requests and drops their responses.</summary>
    public void Abort()
    {
        if (Interlocked.Exchange(ref _aborted, 1) != 0) return;

        _responses.Abort();
        _connection.Abort();
        try
        {
            _abort.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The stall check raced with the normal end of the connection.
        }
    }

    /// <summary>Sends an unsolicited message; false when the connection has ended.</summary>
    public bool TryNotify(SmbSession session, Smb2Command command, ReadOnlySpan<byte> body) =>
        IsAlive && _responses.Send(ResponseAssembly.Notification(session, command, body));

    /// <summary>True the first time that a message of the connection is refused for this cause.</summary>
    public bool IsFirst(SmbRefusal cause)
    {
        var bit = 1 << (int)cause;
        return (Interlocked.Or(ref _refusals, bit) & bit) == 0;
    }

    /// <summary>True when the peer has acknowledged nothing since that moment, although something was sent.</summary>
    public bool IsSilentSince(long timestamp) =>
        PretendsSilence || _connection.IsPeerSilent(Server.Time.GetElapsedTime(timestamp));

    /// <summary>Ends the connection because its peer is unresponsive.</summary>
    public void Lose() => Stall("the client is not acknowledging data");

    /// <summary>How many credits a request costs.</summary>
    public int ChargeOf(in Smb2Header header) => IsMultiCredit ? Math.Max((int)header.CreditCharge, 1) : 1;

    /// <summary>Ends the connection because of a protocol violation.</summary>
    public void Violate(string reason)
    {
        if (IsAlive) Server.ReportViolation(this, reason);
        Abort();
    }

    /// <summary>Closes a connection that has stalled. The server calls it regularly.</summary>
    public void CheckStall(long now)
    {
        var limits = Server.Limits;
        if (!_hasAuthenticated && Server.IsOver(_openedTimestamp, now, limits.UnauthenticatedMax))
            Stall("no logon within the time limit");
        else if (Server.IsOver(_reader.PartialSince, now, Server.StallMax))
            Stall("the client stalled in the middle of a message");
        else if (Server.IsOver(_responses.SendingSince, now, Server.StallMax))
            Stall("the client is not reading its responses");
    }

    public long Requests => Volatile.Read(ref _requests);

    public void CountRequest() => Interlocked.Increment(ref _requests);

    public void Dispose() => _abort.Dispose();

    private void Stall(string reason)
    {
        if (IsAlive) Server.ReportStall(this, reason);
        Abort();
    }
}
