using Gateway.Protocol.Lsarpc;

namespace Gateway.Smb.Pipes;

/// <summary>The context handles of one association, each with what it stands for.</summary>
/// <remarks>Not thread-safe. A handle is valid only in its association, so it need not be unguessable.</remarks>
internal sealed class ContextHandles
{
    private readonly Dictionary<Guid, object> _open = [];
    private int _last;

    /// <summary>Null when there are too many.</summary>
    public PolicyHandle? Open(object target)
    {
        if (_open.Count >= PipeLimits.ContextsMax) return null;

        var handle = new PolicyHandle(new Guid(unchecked(++_last), 0, 0, 0, 0, 0, 0, 0, 0, 0, 1));
        _open[handle.Uuid] = target;
        return handle;
    }

    /// <summary>Null unless the handle is open. It may belong to another interface.</summary>
    public object? Find(PolicyHandle handle) => _open.GetValueOrDefault(handle.Uuid);

    public bool Close(PolicyHandle handle) => _open.Remove(handle.Uuid);
}
