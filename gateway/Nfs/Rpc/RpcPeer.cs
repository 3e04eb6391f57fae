using System.Net;
using Gateway.FileSystem.Trees;
using Gateway.Network.Sockets;

namespace Gateway.Nfs.Rpc;

/// <summary>The remote end of one connection: its address, and whether it is still connected.</summary>
/// <remarks>
/// Safe to keep after the connection has ended, and small.
/// </remarks>
internal sealed class RpcPeer(long id, IPEndPoint remote, IPEndPoint local, bool isDatagram = false)
{
    /// <summary>The most admissions that a connection caches. Further callers are checked again, which costs a little more.</summary>
    public const int AdmissionsMax = 16;

    private volatile bool _closed;
    private IAdmission[] _admissions = [];
    private long _firstCall;
    private long _lastCall;
    private long _calls;

    /// <summary>Unique within the process; a newer connection has a larger id. 0 for datagrams.</summary>
    public long Id { get; } = id;

    /// <summary>The caller's address; IPv4-mapped IPv6 addresses are given as IPv4.</summary>
    public IPAddress Address { get; } = remote.Address.Unmapped;

    public int Port { get; } = remote.Port;

    /// <summary>The address of ours that the caller reached.</summary>
    public IPAddress LocalAddress { get; } = local.Address.Unmapped;

    /// <summary>The call came in a datagram: there is no connection, and a reply must not be longer than the call.</summary>
    public bool IsDatagram { get; } = isDatagram;

    /// <summary>NAT may give the host another address at another gateway, so the name that it sends identifies it (ADR 47).</summary>
    public bool IsKnownByName { get; init; }

    /// <summary>Of the port that it has reached; null if that has neither Kerberos nor TLS.</summary>
    public RpcSecurity? Security { get; init; }

    public bool UsesTls { get; private set; }

    /// <summary>The host has shown a certificate of the authority for clients.</summary>
    public bool HasCertificate { get; private set; }

    /// <summary>Null once the connection has ended, and for datagrams.</summary>
    public RpcCallbacks? Callbacks { get; internal set; }

    /// <summary>It has called NFS version 4.</summary>
    public bool UsesNfs4 { get; internal set; }

    /// <summary>The id of the client whose session of NFS version 4 it has last used; 0 for none.</summary>
    public ulong Nfs4Client { get; internal set; }

    /// <summary>Created by the first WRITE of NFS version 3. Null once the connection has ended.</summary>
    internal RecentWrites? Writes { get; set; }

    public bool IsAlive => !_closed;

    public bool IsLoopback => IPAddress.IsLoopback(Address);

    /// <summary>The cached admissions of this connection's callers. The array is replaced, never modified.</summary>
    internal IAdmission[] Admissions
    {
        get => Volatile.Read(ref _admissions);
        set => Volatile.Write(ref _admissions, value);
    }

    /// <summary>
    /// Whether the peer was admitted to the volume. Also true when the cache is full, because that admission may have been evicted.
    /// </summary>
    public bool HasUsed(FileTree volume)
    {
        var remembered = Admissions;
        return remembered.Length >= AdmissionsMax
            || Array.Exists(remembered, admission => ReferenceEquals(admission.Tree, volume));
    }

    /// <summary>When the first and the latest NFS call came, as timestamps of the clock; 0 before.</summary>
    internal long FirstCallTimestamp => Volatile.Read(ref _firstCall);

    internal long LastCallTimestamp => Volatile.Read(ref _lastCall);

    internal long Calls => Volatile.Read(ref _calls);

    internal void NoteCall(long timestamp)
    {
        if (FirstCallTimestamp == 0) Volatile.Write(ref _firstCall, timestamp);
        Volatile.Write(ref _lastCall, timestamp);
        Interlocked.Increment(ref _calls);
    }

    /// <summary>No call may be running.</summary>
    internal void NoteTls(bool hasCertificate) => (UsesTls, HasCertificate) = (true, hasCertificate);

    internal void Close() => (_closed, Callbacks, Writes) = (true, null, null);
}
