using Gateway.Network.Sockets;
using Gateway.Protocol.Smb2;
using Gateway.Smb.Connections;
using Gateway.Telemetry.Metrics;

namespace Gateway.Smb;

// Metrics and log messages.
internal sealed partial class SmbServer
{
    private readonly ReportedClients _smb1Clients = new(time);

    public bool IsOver(long since, long now, TimeSpan limit) => since != 0 && Time.GetElapsedTime(since, now) > limit;

    public void ReportOpened(SmbConnection connection)
    {
        Metrics.SmbConnectionOpened();
        Logger.SmbConnectionOpened(connection.Id, connection.Remote);
    }

    public void ReportEnded(SmbConnection connection)
    {
        Metrics.SmbConnectionClosed();
        Logger.SmbConnectionEnded(connection.Id);
    }

    public void ReportViolation(SmbConnection connection, string reason)
    {
        Metrics.SmbViolation();
        Logger.SmbViolation(connection.Id, connection.Remote, reason);
    }

    public void ReportSmb1Only(SmbConnection connection)
    {
        if (_smb1Clients.TryAdd(connection.Remote.Address)) Logger.Smb1Refused(connection.Remote.Address);
    }

    public void ReportStall(SmbConnection connection, string reason) =>
        Logger.SmbConnectionStalled(connection.Id, connection.Remote, reason);

    public void ReportFailure(SmbRequest request, Exception error) => Logger.SmbCommandFailed(error, request.Header.Command);

    public void ReportFault(SmbConnection connection, Exception error) => Logger.SmbConnectionFailed(error, connection.Id);

    /// <summary>Counted each time, but logged once per connection and cause, so that forged messages cannot fill the log.</summary>
    public void ReportRefusal(SmbConnection connection, SmbRefusal cause)
    {
        Metrics.SmbRefused(cause);
        if (!connection.IsFirst(cause)) return;

        var advice = cause == SmbRefusal.Unsigned
            ? " Enable signing on the client. With --smb-signing enabled, it is optional except for tickets and parts of SMB 3.1.1."
            : "";
        Logger.SmbRefused(connection.Id, connection.Remote.Address, cause, advice);
    }

    public void ReportEnd(SmbRequest request, NtStatus status)
    {
        if (status.IsError && status != NtStatus.MoreProcessingRequired) Metrics.SmbFailure(request.Header.Command);
        Logger.SmbAnswered(request.Connection.Id, request.Header.MessageId, request.Header.Command, status);
        if (request.StartedTimestamp == 0) return;

        Metrics.SmbAnswered(request.Header.Command, Time.GetElapsedTime(request.StartedTimestamp));
    }
}
