using Gateway.Protocol.Smb2;
using Gateway.Smb.Connections;
using Gateway.Smb.Sessions;

namespace Gateway.Smb.Opens;

/// <summary>
/// Delivers a break that the client must acknowledge, trying one connection after another (MS-SMB2 3.3.4.6, 3.3.4.7). A connection whose
/// peer stays unresponsive after the send is treated as dead: the client may have another one that works, and other clients would otherwise
/// wait until the break times out.
/// </summary>
/// <remarks>Threading: one call at a time. The first comes from the thread that starts the break, later ones from its timer.</remarks>
internal sealed class BreakDelivery
{
    private readonly SmbServer _server;
    private readonly Func<IEnumerable<(SmbSession Session, SmbConnection Connection)>> _ways;
    private readonly byte[] _body;
    private readonly Func<bool> _isAwaited;
    private readonly Action _giveUp;
    private readonly List<SmbConnection> _tried = [];
    private ITimer? _timer;
    private long _sent;

    /// <param name="server">The server, which provides the clock.</param>
    /// <param name="ways">Connections to the client, in the order in which they are tried.</param>
    /// <param name="body">The body of the OPLOCK_BREAK notification.</param>
    /// <param name="isAwaited">True while the client has not acknowledged the break.</param>
    /// <param name="giveUp">
    /// Called when no connection is left and closing those that were tried did not close the opens concerned: an unreachable client has
    /// lost its cache.
    /// </param>
    public BreakDelivery(
        SmbServer server,
        Func<IEnumerable<(SmbSession Session, SmbConnection Connection)>> ways,
        byte[] body,
        Func<bool> isAwaited,
        Action giveUp)
    {
        (_server, _ways, _body, _isAwaited, _giveUp) = (server, ways, body, isAwaited, giveUp);
    }

    /// <summary>Sends it on the next connection.</summary>
    public void Send()
    {
        foreach (var (session, connection) in _ways())
        {
            if (_tried.Contains(connection)) continue;

            _tried.Add(connection);
            if (!connection.TryNotify(session, Smb2Command.OplockBreak, _body)) continue;

            if (_isAwaited()) Watch();
            return;
        }

        _ = GiveUpAsync();
    }

    // The open ends with the last connection. A waiting request must find it closed, not merely without its oplock.
    private async Task GiveUpAsync()
    {
        foreach (var connection in _tried) await connection.Ended;
        if (_isAwaited()) _giveUp();
    }

    private void Watch()
    {
        _sent = _server.Time.GetTimestamp();
        _timer?.Dispose();
        _timer = _server.Time.CreateTimer(
            static delivery => ((BreakDelivery)delivery!).Check(), this, _server.Limits.SilenceMax, Timeout.InfiniteTimeSpan);
    }

    private void Check()
    {
        _timer?.Dispose();
        _timer = null;
        var connection = _tried[^1];
        if (!_isAwaited() || (connection.IsAlive && !connection.IsSilentSince(_sent))) return;

        connection.Lose();
        if (_isAwaited()) Send();
    }
}
