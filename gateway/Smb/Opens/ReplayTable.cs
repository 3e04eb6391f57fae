namespace Gateway.Smb.Opens;

/// <summary>
/// The running and recently completed CREATEs of each client, by CreateGuid, so that a replay does not open the file twice
/// (MS-SMB2 3.3.5.9.10). An entry is removed when the client uses the open, which proves that it has the response.
/// </summary>
/// <remarks>Threading: any.</remarks>
internal sealed class ReplayTable
{
    private readonly Lock _sync = new();

    /// <summary>Null while the CREATE is under way.</summary>
    private readonly Dictionary<(Guid Client, Guid Create), SmbOpen?> _creates = [];

    /// <summary>
    /// True when the caller is the first: it calls <see cref="Complete"/> or <see cref="Release"/>. Otherwise returns the open, or null
    /// while it is being created.
    /// </summary>
    public bool TryReserve(Guid client, Guid create, out SmbOpen? made)
    {
        lock (_sync)
        {
            if (_creates.TryGetValue((client, create), out made))
                return false;
            _creates.Add((client, create), null);
            return true;
        }
    }

    /// <summary>The open that a CREATE with this CreateGuid produced, if it can still be replayed; otherwise null.</summary>
    public SmbOpen? Find(Guid client, Guid create)
    {
        lock (_sync) return _creates.GetValueOrDefault((client, create));
    }

    public void Complete(Guid client, Guid create, SmbOpen open)
    {
        lock (_sync)
        {
            _creates[(client, create)] = open;
        }
    }

    /// <summary>The CREATE failed.</summary>
    public void Release(Guid client, Guid create)
    {
        lock (_sync)
        {
            _creates.Remove((client, create));
        }
    }

    /// <summary>Removes the entry of this open, but not that of a later one with the same CreateGuid.</summary>
    public void Forget(Guid client, Guid create, SmbOpen open)
    {
        lock (_sync)
        {
            if (_creates.TryGetValue((client, create), out var made) && made == open)
                _creates.Remove((client, create));
        }
    }
}
