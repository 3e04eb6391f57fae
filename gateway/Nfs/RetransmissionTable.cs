using System.Runtime.InteropServices;
using Gateway.Nfs.Rpc;

namespace Gateway.Nfs;

/// <summary>Distinguishes a retransmission from an equal request of another client behind the same address (ADR 22).</summary>
/// <remarks>
/// <para>
/// A client repeats a request on the same connection, or on a new one because the old one broke. So an equal request on a newer
/// connection comes from another client if the older connection is in use: it is alive, and had a call after the newer one's first
/// call. Being alive is not enough: a client whose network was cut comes back long before the server learns that the old connection is
/// dead. Equal requests of different clients get different ordinals, and so different recorded replies.
/// </para>
/// <para>
/// An equal request on the older connection is a late copy. TCP continues to send what a client wrote before it abandoned the connection.
/// It delivers this when the network works again, long after the client was answered on the newer connection. Executing the copy would
/// apply the change twice. Another client could also send an equal request later, on an older connection. Nothing distinguishes that from a
/// late copy, so this client gets the same answer.
/// </para>
/// <para>
/// The table has a fixed number of slots. If an entry was displaced by another one, the next equal request is taken for a
/// retransmission. Threading: any.
/// </para>
/// </remarks>
internal sealed class RetransmissionTable
{
    private const int Slots = 1 << 15;

    /// <summary>How many clients with equal requests are distinguished. The replies to further ones are not recorded.</summary>
    private const int OrdinalsMax = 4;

    private readonly Lock _gate = new();
    private readonly Entry[] _entries = new Entry[Slots];

    /// <summary>
    /// Returns the ordinal under which to record the reply. False when the request cannot be distinguished from those of others.
    /// </summary>
    public bool TryNumber(in RequestKey key, RpcPeer peer, out byte ordinal)
    {
        Span<byte> bytes = stackalloc byte[RequestKey.Bytes];
        key.Write(bytes);
        var hash = new HashCode();
        hash.AddBytes(bytes);
        var slot = hash.ToHashCode();
        var check = Fold(bytes);
        for (ordinal = 0; ordinal < OrdinalsMax; ordinal++)
        {
            lock (_gate)
            {
                ref var entry = ref _entries[(slot + (ordinal * 0x9E37L)) & (Slots - 1)];
                if (entry.Check == (check ^ ordinal) && entry.Peer is { IsAlive: true } other)
                {
                    if (!IsNewer(peer, than: other)) return true;
                    if (IsInUse(other, peer)) continue;
                }

                entry = new Entry(check ^ ordinal, peer);
                return true;
            }
        }

        return false;
    }

    private static bool IsNewer(RpcPeer peer, RpcPeer than) => peer.FirstCallTimestamp > than.FirstCallTimestamp;

    // The first call of a connection may cross a late copy on the older one. So one call on the newer connection proves nothing.
    private static bool IsInUse(RpcPeer older, RpcPeer peer) =>
        older.LastCallTimestamp > peer.FirstCallTimestamp && peer.LastCallTimestamp > peer.FirstCallTimestamp;

    private static ulong Fold(ReadOnlySpan<byte> bytes)
    {
        var folded = 0UL;
        foreach (var word in MemoryMarshal.Cast<byte, ulong>(bytes)) folded ^= word;
        return folded;
    }

    private readonly record struct Entry(ulong Check, RpcPeer? Peer);
}
