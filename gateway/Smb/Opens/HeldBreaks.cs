namespace Gateway.Smb.Opens;

/// <summary>
/// Holds the breaks of an open until its CREATE response is sent. A client ignores a break for an open that it does not know, and the
/// acknowledgement would never come.
/// </summary>
/// <remarks>Threading: any. Bounded by the number of caching levels.</remarks>
internal sealed class HeldBreaks
{
    private readonly Lock _sync = new();
    private List<Action>? _held = [];

    /// <summary>Sends now, or when the breaks are released.</summary>
    public void Send(Action send)
    {
        lock (_sync)
        {
            if (_held is not null)
            {
                _held.Add(send);
                return;
            }
        }

        send();
    }

    /// <summary>Holds breaks from now on, because a reconnecting client does not know the open until it gets the response.</summary>
    public void Hold()
    {
        lock (_sync) _held ??= [];
    }

    /// <summary>Sends the held breaks and stops holding: the client now knows the open, or never will.</summary>
    public void Release()
    {
        List<Action>? held;
        lock (_sync) (held, _held) = (_held, null);
        held?.ForEach(send => send());
    }
}
