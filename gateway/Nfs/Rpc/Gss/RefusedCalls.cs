using System.Net;

namespace Gateway.Nfs.Rpc.Gss;

/// <summary>The latest calls whose context was unknown. Any thread.</summary>
/// <remarks>
/// After a failover, such a call may be the retransmission of a change that the previous owner has made. Linux then creates a context, and
/// repeats the call with a new transaction id. Its recorded reply is under the refused one (ADR 50).
/// </remarks>
internal sealed class RefusedCalls(TimeProvider time)
{
    public const int AddressesMax = 4096;
    public const int AddressCallsMax = 256;

    /// <summary>The time that a client has to create its context.</summary>
    public static readonly TimeSpan Life = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<IPAddress, Queue<Entry>> _calls = [];

    public void Add(RpcContext call)
    {
        lock (_gate)
        {
            if (!_calls.TryGetValue(call.PeerAddress, out var own))
            {
                if (_calls.Count == AddressesMax) return;

                _calls[call.PeerAddress] = own = [];
            }

            if (own.Count == AddressCallsMax) own.Dequeue();
            own.Enqueue(new Entry(call.Xid, call.Program, call.Procedure, time.GetTimestamp()));
        }
    }

    /// <summary>The transaction ids that the call may have had before; usually null.</summary>
    public List<uint>? FindEarlierIds(RpcContext call)
    {
        List<uint>? ids = null;
        lock (_gate)
        {
            if (!_calls.TryGetValue(call.PeerAddress, out var own)) return null;

            foreach (var entry in own)
            {
                if (entry.Program == call.Program && entry.Procedure == call.Procedure) (ids ??= []).Add(entry.Xid);
            }
        }

        return ids;
    }

    public void Sweep()
    {
        lock (_gate)
        {
            foreach (var (address, own) in _calls)
            {
                while (own.TryPeek(out var oldest) && time.GetElapsedTime(oldest.At) >= Life) own.Dequeue();
                if (own.Count == 0) _calls.Remove(address);
            }
        }
    }

    private readonly record struct Entry(uint Xid, uint Program, uint Procedure, long At);
}
