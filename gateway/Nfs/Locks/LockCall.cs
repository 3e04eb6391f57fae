using System.Net;
using Gateway.FileSystem;
using Gateway.FileSystem.Locks;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Nlm4;

namespace Gateway.Nfs.Locks;

/// <summary>A lock request copied out of its buffer, for use after the first await. Immutable.</summary>
internal sealed class LockCall
{
    private LockCall(RpcContext call, ReadOnlySpan<byte> cookie, in Nlm4Lock alock, bool exclusive)
        : this(call.PeerAddress, call.Peer.LocalAddress, LockClient.Of(call.Peer, alock.CallerName), alock, exclusive) =>
        Cookie = cookie.ToArray();

    public LockCall(IPAddress address, IPAddress reachedAddress, LockClient client, in Nlm4Lock alock, bool exclusive)
    {
        Handle = alock.Handle.ToArray();
        OwnerHandle = alock.OwnerHandle.ToArray();
        CallerName = alock.CallerName.ToArray();
        Svid = alock.Svid;
        Offset = alock.Offset;
        Length = alock.Length;
        Exclusive = exclusive;
        Address = address;
        ReachedAddress = reachedAddress;
        Client = client;
        Owner = LockOwners.Of(Client, Svid, OwnerHandle);
    }

    public byte[] Cookie { get; } = [];

    public byte[] Handle { get; }

    public byte[] OwnerHandle { get; }

    public byte[] CallerName { get; }

    public int Svid { get; }

    public ulong Offset { get; }

    /// <summary>As sent: 0 means to the end.</summary>
    public ulong Length { get; }

    public bool Exclusive { get; }

    public bool Block { get; private init; }

    /// <summary>The client's status monitor state, or 0 if it sent none.</summary>
    public int State { get; private init; }

    public LockClient Client { get; }

    public LockOwner Owner { get; }

    /// <summary>Where the request came from, and callbacks go.</summary>
    public IPAddress Address { get; }

    /// <summary>The address of ours that the client knows: it accepts callbacks from no other.</summary>
    public IPAddress ReachedAddress { get; }

    /// <summary>False when the range passes the largest offset a file can have: NLM4_FBIG.</summary>
    public bool IsInRange =>
        Offset <= (ulong)FileSystemLimits.FileBytesMax
        && (Length == 0 || Length - 1 <= (ulong)FileSystemLimits.FileBytesMax - Offset);

    /// <summary>The lock exactly as it was asked for.</summary>
    public Nlm4Lock Lock =>
        new() { CallerName = CallerName, Handle = Handle, OwnerHandle = OwnerHandle, Svid = Svid, Offset = Offset, Length = Length };

    public LockRange Range => LockRange.Of(Offset, Length);

    public static LockCall Of(RpcContext call, in Nlm4TestArgs args) => new(call, args.Cookie, args.Lock, args.Exclusive);

    public static LockCall Of(RpcContext call, in Nlm4LockArgs args) =>
        new(call, args.Cookie, args.Lock, args.Exclusive) { Block = args.Block, State = args.State };

    public static LockCall Of(RpcContext call, in Nlm4CancelArgs args) =>
        new(call, args.Cookie, args.Lock, args.Exclusive) { Block = args.Block };

    public static LockCall Of(RpcContext call, in Nlm4UnlockArgs args) => new(call, args.Cookie, args.Lock, exclusive: true);

    /// <param name="inode">The file.</param>
    /// <param name="state">The status monitor state that applies to the client; only matters for a lock that is taken.</param>
    public LockRequest Request(InodeId inode, int state = 0) => new(inode, Owner.In(state), Range, Exclusive);
}
