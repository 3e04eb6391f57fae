using Gateway.Replication.Control;
using Gateway.Replication.Links.Tls;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines.Certificates;

/// <summary>
/// Renews the certificates of all machines in the control plane, and revokes those of removed machines. Every machine that has the
/// authority's key does this, so any one of them is enough.
/// </summary>
internal sealed class CertificateUpkeep(IControlPlane control, MachineAuthority authority, TimeProvider time, ILogger logger)
{
    public static readonly TimeSpan Interval = TimeSpan.FromHours(1);

    private readonly CertificateRecords _records = new(control);

    /// <exception cref="CertificateException">The certificates of a machine cannot be renewed.</exception>
    public async Task RunAsync(CancellationToken cancellation)
    {
        // Certificates first: a machine that joins gets its record before them, so it is never taken for a removed one.
        var issued = await _records.ListIssuedAsync(cancellation);
        var keys = (await new MachineRecords(control).ListAsync(cancellation)).Select(machine => machine.Key).ToHashSet();
        if (keys.Count == 0) return;

        foreach (var (key, record) in issued.Where(one => !keys.Contains(one.Key))) await RevokeAsync(key, record, cancellation);

        var failures = new List<string>();
        foreach (var (key, record) in issued.Where(one => keys.Contains(one.Key) && authority.IsDue(one.Record, time.GetUtcNow())))
        {
            if (await RenewAsync(key, record.Machine, cancellation) is { } failure) failures.Add(failure);
        }

        // Only now, because the certificates of the other machines must still be renewed.
        if (failures.Count > 0) throw new CertificateException(string.Join("; ", failures));
    }

    // Returns the failure.
    private async Task<string?> RenewAsync(string key, string machine, CancellationToken cancellation)
    {
        try
        {
            await _records.Issued(key).ChangeAsync(
                present => present is not null && authority.IsDue(present, time.GetUtcNow())
                    ? authority.Renew(present, key, time.GetUtcNow(), MachineAuthority.CertificateLife)
                    : present,
                cancellation);
            Log.Renewed(logger, machine);
            return null;
        }
        catch (CertificateException error)
        {
            return $"those of machine {PlainText.Of(machine)} are not renewed: {error.Message}";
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
