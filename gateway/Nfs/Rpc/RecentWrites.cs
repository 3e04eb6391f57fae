using Gateway.FileSystem;

namespace Gateway.Nfs.Rpc;

/// <summary>
/// The duplicate request cache for the WRITEs of one connection. A client repeats a WRITE that waits longer than its timeout. If the copy
/// ran too, it could overwrite a later write, and the history would keep the bytes of the first run.
/// </summary>
/// <remarks>Any thread. A slot that is in use is not taken, and a write without a slot just runs.</remarks>
internal sealed class RecentWrites
{
    /// <summary>As much of the arguments as the server of Linux compares. That covers the handle, the range and the first bytes.</summary>
    private const int ComparedBytes = 256;

    private readonly Lock _gate = new();
    private readonly Slot[] _slots = new Slot[byte.MaxValue + 1];

    /// <summary>False for a copy of a write that is running or has succeeded. Otherwise <see cref="End"/> must follow.</summary>
    /// <param name="first">The result of the first run, without attributes; null while it is running.</param>
    public bool TryBegin(RpcContext call, out WriteResult? first)
    {
        var key = KeyOf(call);
        lock (_gate)
        {
            ref var slot = ref SlotOf(call);
            var isCopy = slot.Key == key && (slot.IsRunning || slot.Bytes > 0);
            first = isCopy && !slot.IsRunning ? new WriteResult(FileStatus.Ok, slot.Bytes, slot.Stability, slot.Verifier, default) : null;
            if (!isCopy && !slot.IsRunning) slot = new Slot(key, IsRunning: true);
            return !isCopy;
        }
    }

    /// <param name="result">A write that has stored no bytes may run again.</param>
    public void End(RpcContext call, in WriteResult result)
    {
        var key = KeyOf(call);
        lock (_gate)
        {
            ref var slot = ref SlotOf(call);
            if (slot.Key == key) slot = new Slot(key, IsRunning: false, result.Bytes, result.Stability, result.Verifier);
        }
    }

    private static (uint Xid, int Hash) KeyOf(RpcContext call)
    {
        var hash = default(HashCode);
        hash.AddBytes(call.Arguments.Span[..Math.Min(call.Arguments.Length, ComparedBytes)]);
        return (call.Xid, hash.ToHashCode());
    }

    // Clients count their calls in either byte order.
    private ref Slot SlotOf(RpcContext call) => ref _slots[(call.Xid ^ call.Xid >> 24) & byte.MaxValue];

    private readonly record struct Slot(
        (uint Xid, int Hash) Key, bool IsRunning, int Bytes = 0, WriteStability Stability = default, ulong Verifier = 0);
}
