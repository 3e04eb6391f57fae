using System.Collections.Concurrent;
using System.Security.Cryptography;
using Gateway.Identity.Users;

namespace Gateway.Nfs.Rpc.Gss;

/// <summary>The contexts of RPCSEC_GSS by their handles. Other gateways do not know them. Any thread.</summary>
internal sealed class GssSessions(UserDirectory users, RpcLimits limits, TimeProvider time)
{
    // Changes take the gate. Calls find their context without it.
    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<ulong, GssSession> _byHandle = new();
    private readonly Dictionary<string, HashSet<GssSession>> _byName = [];

    public IEnumerable<GssSession> All => _byHandle.Select(pair => pair.Value);

    /// <summary>Gives the session its handle. That is random, so no recorded call fits a context of another process.</summary>
    public void Add(GssSession session)
    {
        NoteUse(session);
        lock (_gate)
        {
            MakeRoom(session.Name);
            do session.Handle = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
            while (!_byHandle.TryAdd(session.Handle, session));

            _byName.TryAdd(session.Name, []);
            _byName[session.Name].Add(session);
        }
    }

    /// <summary>Null if it is unknown, or has ended. The caller releases it.</summary>
    public GssSession? Hold(ReadOnlySpan<byte> handle)
    {
        if (handle.Length != sizeof(ulong) || !_byHandle.TryGetValue(BitConverter.ToUInt64(handle), out var session)) return null;
        if (session.IsCurrent(users, time.GetUtcNow())) return session.TryHold() ? session : null;

        Remove(session);
        return null;
    }

    public void NoteUse(GssSession session) => session.UsedAt = time.GetTimestamp();

    public void Remove(GssSession session)
    {
        lock (_gate)
        {
            if (!_byHandle.TryRemove(new(session.Handle, session))) return;

            var own = _byName[session.Name];
            own.Remove(session);
            if (own.Count == 0) _byName.Remove(session.Name);
        }

        session.Release();
    }

    /// <summary>Frees those that have ended.</summary>
    public void Sweep()
    {
        var now = time.GetUtcNow();
        foreach (var session in All.Where(session => !session.IsCurrent(users, now))) Remove(session);
    }

    public void Clear()
    {
        foreach (var session in All) Remove(session);
    }

    // By the user's name, because Active Directory gives one account tickets under many spellings.
    private void MakeRoom(string name)
    {
        var loser = _byName.GetValueOrDefault(name) ?? [];
        if (loser.Count < limits.PrincipalContextsMax)
        {
            if (_byHandle.Count < limits.GssContextsMax) return;

            loser = _byName.Values.Prepend(loser).MaxBy(own => own.Count)!;
        }

        Remove(loser.MinBy(session => session.UsedAt)!);
    }
}
