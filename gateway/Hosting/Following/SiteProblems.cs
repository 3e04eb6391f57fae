using Gateway.Replication.Backups;
using Gateway.Replication.Disks;
using Gateway.Replication.Rows;
using Microsoft.Extensions.Logging;

namespace Gateway.Hosting.Following;

/// <summary>Logs each problem with one target once, so that the work on other volumes can go on. Any thread.</summary>
/// <param name="effect">What follows while the target is away.</param>
internal sealed class SiteProblems(string location, string effect, ILogger logger)
{
    /// <summary>Beyond this number, problems are logged again.</summary>
    private const int LoggedMax = 1024;

    private readonly Lock _gate = new();
    private readonly HashSet<(string What, string Cause)> _logged = [];
    private bool _isAway;
    private bool _wasMissed;

    /// <summary>Null if there was none.</summary>
    public Exception? First { get; private set; }

    public bool IsAway => Volatile.Read(ref _isAway);

    /// <summary>False if the work has failed.</summary>
    /// <param name="what">To complete "Cannot …".</param>
    public async Task<bool> TryAsync(string what, Func<Task> work)
    {
        try
        {
            await work();
            lock (_gate) _logged.RemoveWhere(logged => logged.What == what);
            return true;
        }
        catch (Exception error) when (
            error is BackupException or DiskException or LmdbException or IOException or UnauthorizedAccessException or StartException
                or InvalidDataException)
        {
            Note(what, error);
            return false;
        }
    }

    public void Note(string what, Exception error)
    {
        var isAway = error is BackupException { Fault: BackupFault.Unreachable or BackupFault.Refused or BackupFault.NotFound };
        bool isNews;
        lock (_gate)
        {
            First ??= error;
            if (_logged.Count >= LoggedMax) _logged.Clear();
            isNews = isAway ? !_isAway : _logged.Add((what, error.Message));
            (_isAway, _wasMissed) = (_isAway || isAway, _wasMissed || isAway);
        }

        if (isNews && isAway) Log.TargetAway(logger, location, effect, error.Message);
        else if (isNews) Log.Fails(logger, what, error.Message);
    }

    /// <summary>Call after a poll. The target is back if all requests since the last one were answered.</summary>
    public void EndPoll()
    {
        bool isBack;
        lock (_gate) (isBack, _isAway, _wasMissed) = (_isAway && !_wasMissed, _wasMissed, false);
        if (isBack) Log.TargetBack(logger, location);
    }
}
