namespace Gateway.Replication.Slices;

/// <summary>
/// Says how much compaction may move between two groups of slices. It moves what its rate has saved up since the last step. So a busy
/// node takes many short steps, and a writer never waits for a whole segment.
/// </summary>
internal sealed class CompactionPace(TimeProvider time)
{
    /// <summary>Leaves the disk to the others for most of the time.</summary>
    public const long BytesPerSecond = 48 << 20;

    /// <summary>Each step costs a flush, so a shorter one is not worth it.</summary>
    public const long StepBytesMin = 256 << 10;

    /// <summary>The pause after a step that found nothing to move.</summary>
    private static readonly TimeSpan LookAgain = TimeSpan.FromSeconds(1);

    private long? _steppedAt;
    private bool _hasMoved;
    private long _owedBytes;

    /// <summary>0 when it is not time for a step.</summary>
    public long BytesDue
    {
        get
        {
            var rested = _steppedAt is { } at ? time.GetElapsedTime(at) : LookAgain;
            if (!_hasMoved) return rested < LookAgain ? 0 : StepBytesMin;

            var saved = (long)(rested.TotalSeconds * BytesPerSecond) - _owedBytes;
            return saved < StepBytesMin ? 0 : saved;
        }
    }

    /// <summary>A step ends with a whole slice, so it may move more than was due. The next pause pays for that.</summary>
    public void Note(long dueBytes, long movedBytes) =>
        (_steppedAt, _hasMoved, _owedBytes) = (time.GetTimestamp(), movedBytes > 0, Math.Max(0, movedBytes - dueBytes));
}
