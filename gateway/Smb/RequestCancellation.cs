namespace Gateway.Smb;

/// <summary>The cancellation state of a request, reused with it. The token source is created on demand.</summary>
/// <remarks>Threading: any.</remarks>
// The source holds only memory: no timer and no handle. Its callbacks may run while the request is reused.
#pragma warning disable CA1001
internal sealed class RequestCancellation
#pragma warning restore CA1001
{
    private readonly Lock _gate = new();
    private CancellationTokenSource? _source;
    private bool _isCancelled;

    public bool IsCancelled
    {
        get
        {
            lock (_gate) return _isCancelled;
        }
    }

    public CancellationToken Token
    {
        get
        {
            lock (_gate)
            {
                if (_source is null)
                {
                    _source = new CancellationTokenSource();
                    if (_isCancelled) _source.Cancel();
                }

                return _source.Token;
            }
        }
    }

    /// <summary>Marks the request as cancelled. The returned source must be cancelled outside all locks.</summary>
    public CancellationTokenSource? Mark()
    {
        lock (_gate)
        {
            _isCancelled = true;
            return _source;
        }
    }

    public void Reset()
    {
        lock (_gate)
        {
            _source = null;
            _isCancelled = false;
        }
    }
}
