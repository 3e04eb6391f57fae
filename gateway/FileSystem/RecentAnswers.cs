namespace Gateway.FileSystem;

/// <summary>
/// Remembers the results of requests that leave no row by which a late duplicate could be recognized. Executing such a duplicate, after the
/// client has had its reply and moved on, would make a change that nobody asked for.
/// </summary>
/// <remarks>
/// In memory only. The next owner does not need it, because it executes nothing that was sent before it opened the volume. The oldest
/// entries are evicted at <see cref="AnswersMax"/> and after <see cref="RecordedReply.TimeToLive"/>. Not thread-safe.
/// </remarks>
internal sealed class RecentAnswers<TAnswer>
    where TAnswer : struct
{
    public const int AnswersMax = 1 << 16;

    private readonly Dictionary<UInt128, Answered> _byRequest = [];
    private readonly Queue<(UInt128 Request, long Clock)> _byAge = [];

    public int Count => _byAge.Count;

    /// <param name="request">Hash of client and request.</param>
    /// <param name="clock">Nanoseconds; all calls use the same clock.</param>
    public TAnswer? Find(UInt128 request, long clock) =>
        _byRequest.TryGetValue(request, out var answered) && !RecordedReply.IsExpired(answered.Clock, clock) ? answered.Answer : null;

    /// <param name="request">Hash of client and request.</param>
    /// <param name="clock">Nanoseconds; all calls use the same clock.</param>
    /// <param name="answer">Never "try again later": such requests are retried.</param>
    public void Add(UInt128 request, long clock, TAnswer answer)
    {
        while (_byAge.TryPeek(out var oldest) && (_byAge.Count >= AnswersMax || RecordedReply.IsExpired(oldest.Clock, clock)))
        {
            _byAge.Dequeue();

            // If the request was answered again after this entry expired, keep the newer entry.
            if (_byRequest.TryGetValue(oldest.Request, out var answered) && answered.Clock == oldest.Clock)
                _byRequest.Remove(oldest.Request);
        }

        _byRequest[request] = new Answered(answer, clock);
        _byAge.Enqueue((request, clock));
    }

    public void Clear()
    {
        _byRequest.Clear();
        _byAge.Clear();
    }

    private readonly record struct Answered(TAnswer Answer, long Clock);
}
