using System.Collections.Concurrent;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.Cryptography;
using Gateway.Smb.Sessions;

namespace Gateway.Smb.Connections;

// The negotiated state of a connection, its sessions, and its teardown.
internal sealed partial class SmbConnection
{
    /// <summary>How long the end of the sessions waits for running requests, so that nothing uses their opens afterwards.</summary>
    private static readonly TimeSpan QuietMax = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<ulong, SmbSession> _sessions = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _hasAuthenticated;
    private bool _isMultiProtocol;

    /// <summary>Sessions that are being set up on this connection, by id. Includes those that are reauthenticating.</summary>
    public ConcurrentDictionary<ulong, SetupInProgress> Setups { get; } = new();

    /// <summary>The hash over NEGOTIATE, with which each session setup begins its own hash. Only for 3.1.1.</summary>
    public PreauthHash? NegotiateTranscript { get; private set; }

    public int SessionCount => _sessions.Count;

    /// <summary>Completes when the sessions that had no other connection have ended, with their opens. Does not fail.</summary>
    public Task Ended => _ended.Task;

    /// <summary>Records what was negotiated (MS-SMB2 3.3.5.4).</summary>
    public void Agree(Negotiation negotiation, PreauthHash? transcript)
    {
        NegotiateTranscript = transcript;
        Negotiation = negotiation;
    }

    /// <summary>Lets a session use the connection, and accepts larger messages.</summary>
    public void Join(SmbSession session)
    {
        _sessions[session.Id] = session;
        _assembler.MessageBytesMax = Negotiation.TransferBytesMax + SmbLimits.MessageSlackBytes;
        _hasAuthenticated = true;

        // A session that ends is removed from its connections. That may have happened just before it was added here.
        if (session.State == SmbSessionState.Ended) _sessions.TryRemove(session.Id, out _);
    }

    public void Leave(SmbSession session) => _sessions.TryRemove(session.Id, out _);

    /// <summary>SMB1 is allowed only as the first message (MS-SMB2 3.3.5.3).</summary>
    public bool TryBeginMultiProtocol()
    {
        if (_isMultiProtocol || Dialect != Smb2Dialect.None) return false;

        _isMultiProtocol = true;
        return true;
    }

    private async Task EndAsync()
    {
        Flow.CancelAll();
        var drained = _responses.DrainAsync();
        await drained.WaitAsync(QuietMax, Server.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Abort();
        foreach (var (_, setup) in Setups) setup.Abandon();
        try
        {
            foreach (var (_, session) in _sessions)
            {
                if (session.RemoveChannel(this)) await Server.EndSessionAsync(session, keepsDurable: true);
            }
        }
        finally
        {
            _ended.SetResult();
        }

        await drained;
    }
}
