using Gateway.Replication.Control;
using Gateway.Replication.Links.Tls;
using Microsoft.Extensions.Logging;

namespace Gateway.Machines.Certificates;

/// <summary>
/// Renews the certificates of all machines in the control plane, and revokes those of removed machines. Every machine that has the
/// authority's key does this, so any one of them is enough.
/// </summary>
internal sealed class CertificateUpkeep(IControlPlane control, MachineAuthority authority, TimeProvider time, ILogger logger)
{
    public static readonly TimeSpan Interval = TimeSpan.FromHours(1);

    private readonly CertificateRecords _records = new(control);

    public async Task RunAsync(CancellationToken cancellation)
    {
        // Certificates first: a machine that joins gets its record before them, so it is never taken for a removed one.
        var issued = await _records.ListIssuedAsync(cancellation);
        var keys = (await new MachineRecords(control).ListAsync(cancellation)).Select(machine => machine.Key).ToHashSet();
        if (keys.Count == 0) return;

        foreach (var (key, record) in issued.Where(one => !keys.Contains(one.Key))) await RevokeAsync(key, record, cancellation);
        foreach (var (key, record) in issued.Where(one => keys.Contains(one.Key) && MachineAuthority.IsDue(one.Record, time.GetUtcNow())))
            await RenewAsync(key, record.Machine, cancellation);
    }

    private async Task RenewAsync(string key, string machine, CancellationToken cancellation)
    {
        try
        {
            await _records.Issued(key).ChangeAsync(
                present => present is not null && MachineAuthority.IsDue(present, time.GetUtcNow())
                    ? authority.Renew(present, key, time.GetUtcNow(), MachineAuthority.CertificateLife)
                    : present,
                cancellation);
            Log.Renewed(logger, machine);
        }
        catch (CertificateException error)
        {
            // The certificates of the other machines must still be renewed.
            LoopState.LogRetry(logger, $"renew the certificates of {PlainText.Of(machine)}", error.Message);
        }
    }

    private async Task RevokeAsync(string key, IssuedRecord record, CancellationToken cancellation)
    {
        await _records.Revoked.ChangeAsync(
            list => list?.Keys.Contains(key) == true
                ? list
                : authority.Revoke(list, [new RevokedMachine(record.Machine, key, record.Serials)], time.GetUtcNow()),
            cancellation);
        await _records.Issued(key).ChangeAsync(_ => null, cancellation);
        Log.Revoked(logger, record.Machine);
    }
}
