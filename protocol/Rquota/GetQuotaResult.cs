using Gateway.Protocol.Wire;

namespace Gateway.Protocol.Rquota;

/// <summary>getquota_rslt.</summary>
/// <remarks><code>status | block size | active | hard, soft, used blocks | hard, soft, used files | seconds left of both</code></remarks>
public readonly record struct GetQuotaResult(
    RquotaStatus Status, uint BlockBytes = 0, RquotaUsage Blocks = default, RquotaUsage Files = default)
{
    public void Write(XdrWriter writer)
    {
        writer.WriteUInt32((uint)Status);
        if (Status != RquotaStatus.Ok) return;

        writer.WriteUInt32(BlockBytes);
        writer.WriteBoolean(true);
        foreach (var count in (ReadOnlySpan<uint>)[Blocks.Hard, Blocks.Soft, Blocks.Used, Files.Hard, Files.Soft, Files.Used])
            writer.WriteUInt32(count);
        writer.WriteInt32(Blocks.SecondsLeft);
        writer.WriteInt32(Files.SecondsLeft);
    }
}

/// <param name="SecondsLeft">Until the soft limit is enforced. Negative once it is, and 0 while the usage is within it.</param>
public readonly record struct RquotaUsage(uint Hard, uint Soft, uint Used, int SecondsLeft);
