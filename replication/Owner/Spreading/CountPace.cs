namespace Gateway.Replication.Owner.Spreading;

/// <summary>How long the owner rests after a count of the trays. A count reads every tray's row, so the rest grows with its time.</summary>
/// <remarks>One loop.</remarks>
internal sealed class CountPace
{
    /// <summary>Length of the rest, as a multiple of the working time.</summary>
    private const int RestFactor = 10;

    private TimeSpan _workedBefore;

    /// <summary>
    /// The shorter of the last two counts decides. A single one is also long if the machine was paused or a disk stalled, and no rebuild
    /// begins during the rest.
    /// </summary>
    public TimeSpan RestAfter(TimeSpan worked)
    {
        var shorter = worked < _workedBefore ? worked : _workedBefore;
        _workedBefore = worked;
        return shorter * RestFactor;
    }
}
