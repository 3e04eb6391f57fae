using System.Net;
using Gateway.Cluster.Records;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Machines;

/// <summary>The machines of the cluster in the control plane. There are none unless <c>nasgate invite</c> has been run.</summary>
/// <remarks>
/// Any thread. Calls throw <see cref="ControlPlaneException"/> if the control plane is unreachable, and <see cref="StartException"/> if
/// a record cannot be read. Such a record is never skipped, because a missing machine is taken for a removed one.
/// </remarks>
internal sealed class MachineRecords(IControlPlane control)
{
    public const int MachinesMax = 64;

    /// <summary>The records in a view of <see cref="MachineRecord.Prefix"/>, ordered by name.</summary>
    public static IReadOnlyList<MachineRecord> Read(ControlView view) => [.. view.Values.Select(value => Read(value.Key, value.Value))];

    public static MachineRecord Read(string key, ControlValue value)
    {
        var record = ClusterJson.Read(key, value, MachineJson.Default.MachineRecord);
        var isValid = key == MachineRecord.Prefix + record.Name && IPAddress.TryParse(record.Address, out _)
            && record.Port > 0 && record.Ports.Last <= IPEndPoint.MaxPort;
        return isValid ? record : throw new StartException($"{key} in the control plane has an invalid name, address or port");
    }

    /// <summary>Ordered by name.</summary>
    public async Task<IReadOnlyList<MachineRecord>> ListAsync(CancellationToken cancellation) =>
        Read(await control.ListAsync(MachineRecord.Prefix, cancellation));

    public async Task<MachineRecord?> FindAsync(string name, CancellationToken cancellation) =>
        await control.ReadAsync(MachineRecord.Prefix + name, cancellation) is { } value ? Read(MachineRecord.Prefix + name, value) : null;

    /// <summary>Returns false if a machine has that name.</summary>
    public async Task<bool> TryAddAsync(MachineRecord record, CancellationToken cancellation) =>
        await control.CompareAndSetAsync(MachineRecord.Prefix + record.Name, 0, Write(record), cancellation) is not null;

    /// <summary>Returns the changed record; null if there is no such machine.</summary>
    /// <param name="change">Called again if the record was changed concurrently.</param>
    public async Task<MachineRecord?> ChangeAsync(string name, Func<MachineRecord, MachineRecord> change, CancellationToken cancellation)
    {
        var key = MachineRecord.Prefix + name;
        while (await control.ReadAsync(key, cancellation) is { } value)
        {
            var before = Read(key, value);
            var record = change(before);
            if (record == before || await control.CompareAndSetAsync(key, value.Version, Write(record), cancellation) is not null)
                return record;
        }

        return null;
    }

    /// <summary>Deletes only the record. The other machines then revoke the machine's certificates, and the machine stops.</summary>
    public Task DeleteAsync(string name, CancellationToken cancellation) => control.DeleteAsync(MachineRecord.Prefix + name, cancellation);

    private static string Write(MachineRecord record) => ClusterJson.Write(record, MachineJson.Default.MachineRecord);
}
