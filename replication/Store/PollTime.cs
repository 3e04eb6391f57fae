namespace Gateway.Replication.Store;

/// <summary>
/// Decides how long a thread polls for an event before it sleeps. It polls only while the event comes so quickly that waking up would be a
/// large part of the wait. One thread only.
/// </summary>
internal sealed class PollTime
{
    private static readonly TimeSpan UsualMax = TimeSpan.FromMicroseconds(500);
    private static readonly TimeSpan PollMax = 2 * UsualMax;

    private TimeSpan _usual = PollMax;

    public TimeSpan Longest => _usual <= UsualMax ? PollMax : TimeSpan.Zero;

    /// <summary>Notes how long the event took to come, with or without polling. One stall changes little.</summary>
    public void Note(TimeSpan waited) => _usual += ((waited < PollMax ? waited : PollMax) - _usual) / 16;
}
