using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Gateway.Identity.Kerberos;

/// <summary>The authenticators that this process has accepted last. Any thread.</summary>
/// <remarks>
/// Other gateways do not know them. A replay that gets past is useless, because every request must prove the session key (ADR 49).
/// </remarks>
internal sealed class ReplayCache
{
    public const int EntriesMax = 65_536;

    private readonly Lock _gate = new();
    private readonly HashSet<UInt128> _seen = [];
    private readonly Queue<UInt128> _order = [];

    /// <summary>False for a replay.</summary>
    public bool TryAdd(ReadOnlySpan<byte> authenticator)
    {
        var hash = BinaryPrimitives.ReadUInt128LittleEndian(SHA256.HashData(authenticator));
        lock (_gate)
        {
            if (!_seen.Add(hash)) return false;

            if (_order.Count == EntriesMax) _seen.Remove(_order.Dequeue());
            _order.Enqueue(hash);
            return true;
        }
    }
}
