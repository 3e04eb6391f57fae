namespace Gateway.Network.Discovery;

/// <summary>Limits the replies to single addresses. Anyone on the link can forge the sender of a request.</summary>
internal sealed class ReplyBudget
{
    public const int RepliesPerSecondMax = 20;

    private TimeSpan _renewedAt;
    private int _left;

    public bool TryTake(TimeSpan now)
    {
        if (now >= _renewedAt) (_renewedAt, _left) = (now + TimeSpan.FromSeconds(1), RepliesPerSecondMax);
        if (_left == 0) return false;

        _left--;
        return true;
    }
}
