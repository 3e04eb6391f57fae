using Gateway.Protocol.Nfs3;

namespace Gateway.Bench;

/// <summary>A call that the <see cref="BareServer"/> stores before it answers.</summary>
/// <param name="Bytes">Rented from the shared pool.</param>
/// <param name="IsBlock">A part of the large file. It needs no flush before the COMMIT.</param>
internal sealed record BareChange(BareConnection From, uint Xid, Nfs3Procedure Procedure, ArraySegment<byte> Bytes, bool IsBlock)
{
    private int _copies;

    /// <summary>Counts a copy, and returns how many there are.</summary>
    public int AddCopy() => Interlocked.Increment(ref _copies);
}
