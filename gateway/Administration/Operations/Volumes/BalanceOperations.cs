using Gateway.Cluster.Records;
using Gateway.Hosting;
using Gateway.Replication.Control;

namespace Gateway.Administration.Operations.Volumes;

/// <summary>Enables and disables the moves of volumes by load.</summary>
internal sealed class BalanceOperations(GatewayParts gateway)
{
    /// <summary>Whether volumes with an address of their own are moved by load.</summary>
    public async Task<bool> IsOnAsync(CancellationToken cancellation) =>
        BalanceRecord.Read(await gateway.Control.ReadAsync(BalanceRecord.Key, cancellation)).On;

    public async Task SetAsync(bool isOn, CancellationToken cancellation)
    {
        ControlValue? read;
        do read = await gateway.Control.ReadAsync(BalanceRecord.Key, cancellation);
        while (!await (BalanceRecord.Read(read) with { On = isOn }).TryReplaceAsync(gateway.Control, read, cancellation));
    }
}
