using System.Net;
using Gateway.Nfs.V4.Sessions;

namespace Gateway.Nfs.V4;

/// <summary>
/// Finds clients that share a name and an address, as clones behind NAT do. Each passes for a restart of the other, and takes its locks.
/// But a client that has really restarted never returns with its former verifier. One thread at a time.
/// </summary>
internal sealed class SharedNames(TimeProvider time)
{
    /// <summary>Further ones are not remembered until one of these is old.</summary>
    private const int RestartsMax = 4096;

    /// <summary>Linux sends it to drop its state, and then its own verifier again.</summary>
    private const ulong PurgingVerifier = ulong.MaxValue;

    private readonly Dictionary<(IPAddress Address, ulong Verifier), long> _displaced = [];
    private readonly Dictionary<IPAddress, (string Host, long At)> _shared = [];

    /// <summary>Call when a client has got the name of one that was not silent. True if that shows the name to be shared.</summary>
    public bool NoteRestart(IPAddress address, ClientIdentity former, ulong verifier)
    {
        if (verifier == former.Verifier || verifier == PurgingVerifier || former.Verifier == PurgingVerifier) return false;

        RemoveOld();
        var hasReturned = _displaced.Remove((address, verifier));
        if (_displaced.Count < RestartsMax) _displaced[(address, former.Verifier)] = time.GetTimestamp();
        if (hasReturned && (_shared.Count < NameConflicts.HostsMax || _shared.ContainsKey(address)))
            _shared[address] = (former.Host, time.GetTimestamp());
        return hasReturned;
    }

    public List<NameConflict> List()
    {
        RemoveOld();
        return [.. _shared.Select(one => new NameConflict(one.Key, one.Value.Host, one.Key) { IsShared = true })];
    }

    private void RemoveOld()
    {
        foreach (var (restart, _) in _displaced.Where(one => IsOld(one.Value))) _displaced.Remove(restart);
        foreach (var (address, _) in _shared.Where(one => IsOld(one.Value.At))) _shared.Remove(address);

        bool IsOld(long at) => time.GetElapsedTime(at) >= NameConflicts.KeptMax;
    }
}
