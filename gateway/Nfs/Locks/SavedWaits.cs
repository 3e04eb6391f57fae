using System.Net;
using System.Net.Sockets;
using Gateway.FileSystem;
using Gateway.FileSystem.Locks;
using Gateway.Protocol.Nlm4;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.Locks;

/// <summary>Carries waiting requests to the next owner of the volume, in <see cref="WaiterRows"/>.</summary>
/// <remarks>
/// <code>XDR: inode u64 | generation u32 | state | by message | by name | address | reached address | nlm4_testargs</code>
/// </remarks>
internal static class SavedWaits
{
    private const int AddressBytesMax = 16;

    public static byte[] Describe(LockCall wanted, LockRequest request, bool byMessage)
    {
        using var writer = new XdrWriter();
        writer.WriteUInt64(request.Inode.Number);
        writer.WriteUInt32(request.Inode.Generation);
        writer.WriteInt32(request.Owner.ClientState);
        writer.WriteBoolean(byMessage);
        writer.WriteBoolean(wanted.Client.IsKnownByName);
        writer.WriteOpaque(wanted.Address.GetAddressBytes());
        writer.WriteOpaque(wanted.ReachedAddress.GetAddressBytes());
        new Nlm4TestArgs { Cookie = [], Exclusive = wanted.Exclusive, Lock = wanted.Lock }.Write(writer);
        return writer.WrittenSpan.ToArray();
    }

    /// <summary>Queues the saved requests in their order. Call before the first request to the volume.</summary>
    /// <remarks>The caller deletes the rows that have ended.</remarks>
    public static void Restore(ByteRangeLocks locks, GrantCallbacks callbacks)
    {
        var inodes = new HashSet<ulong>();
        foreach (var (row, content) in locks.Saved.Load(callbacks.Time.GetUtcNow()))
        {
            if (Read(content, isRelayed: callbacks.RelayPort is not null) is not var (wanted, request, byMessage))
            {
                locks.Saved.End(row);
                continue;
            }

            locks.Restore(row, request, callbacks.For(wanted, locks, byMessage, isRestored: true));
            inodes.Add(request.Inode.Number);
        }

        // A lock may have ended with the former owner, as that of an SMB open does.
        foreach (var inode in inodes) locks.Wake(inode);
    }

    private static (LockCall, LockRequest, bool ByMessage)? Read(ReadOnlySpan<byte> content, bool isRelayed)
    {
        var reader = new XdrReader(content);
        var inode = new InodeId(reader.ReadUInt64(), reader.ReadUInt32());
        var (state, byMessage, byName) = (reader.ReadInt32(), reader.ReadBoolean(), reader.ReadBoolean());
        if (ReadAddress(ref reader) is not { } address || ReadAddress(ref reader) is not { } reached) return null;
        if (!Nlm4TestArgs.TryParse(reader.Rest, out var args)) return null;

        // Behind a Service, that was the address of the former owner's pod. The relay supplies the one that the client expects.
        if (isRelayed) reached = address.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any;

        var client = new LockClient(byName ? IPAddress.IPv6Any : address, args.Lock.CallerName);
        var wanted = new LockCall(address, reached, client, args.Lock, args.Exclusive);
        return (wanted, wanted.Request(inode, state), byMessage);
    }

    private static IPAddress? ReadAddress(ref XdrReader reader) =>
        reader.ReadOpaque(AddressBytesMax) is { Length: 4 or AddressBytesMax } bytes ? new IPAddress(bytes) : null;
}
