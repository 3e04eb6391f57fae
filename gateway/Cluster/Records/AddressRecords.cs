using System.Net.Sockets;
using Gateway.Network.Addresses;
using Gateway.Replication.Control;
using Gateway.Settings;

namespace Gateway.Cluster.Records;

/// <summary>Reads and changes the <see cref="ServiceAddressRecord"/>. Any thread.</summary>
internal sealed class AddressRecords(IControlPlane control)
{
    /// <param name="value">Null if the key is absent.</param>
    /// <param name="source">Where the value is, for the message.</param>
    /// <exception cref="StartException">The value is not a valid record.</exception>
    public static ServiceAddressRecord Read(ControlValue? value, string source = ClusterJson.ControlPlane)
    {
        if (value is null) return new ServiceAddressRecord();

        var record = ClusterJson.Read(ServiceAddressRecord.Key, value, ClusterJson.TypeWithDefaults<ServiceAddressRecord>(), source);
        return FindProblem(record) is { } problem ? throw new StartException($"{ServiceAddressRecord.Key} in {source}: {problem}") : record;
    }

    /// <summary>Why no gateway could hold the address; null if it is valid.</summary>
    public static string? FindProblem(RecordedAddress address)
    {
        if (!SettingParsers.Address(address.Address, out var ip)) return $"'{address.Address}' is not a valid IP address";
        if (!AddressSettings.IsGlobal(ip) || ip.AddressFamily == AddressFamily.InterNetworkV6 && ip.ScopeId != 0)
            return $"{ip} cannot be a service address: it is not a global unicast address";
        if (address.PrefixLength is { } prefix && (prefix < 1 || prefix > 8 * ip.GetAddressBytes().Length))
            return $"/{prefix} is not a valid prefix for {ip}";

        return address.Volume is null ? null : VolumeName.Problem(address.Volume);
    }

    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    /// <exception cref="StartException">The value is not a valid record.</exception>
    public async Task<ServiceAddressRecord> ReadAsync(CancellationToken cancellation) =>
        Read(await control.ReadAsync(ServiceAddressRecord.Key, cancellation));

    /// <summary>Changes the addresses, and chooses the leading volume if that is needed.</summary>
    /// <param name="change">Gets the record and the names of all volumes. Called again if the record was changed concurrently.</param>
    /// <exception cref="ControlPlaneException">It is unknown whether the record was changed.</exception>
    /// <exception cref="StartException">The present value is not a valid record.</exception>
    public Task ChangeAsync(
        Func<ServiceAddressRecord, IReadOnlyList<string>, ServiceAddressRecord> change, CancellationToken cancellation) =>
        ChangeAsync(change, null, cancellation);

    /// <summary>Moves the cluster's addresses to another volume if this one leads. Called before the volume is deleted.</summary>
    /// <inheritdoc cref="ChangeAsync(Func{ServiceAddressRecord, IReadOnlyList{string}, ServiceAddressRecord}, CancellationToken)"/>
    public Task DeposeAsync(string volume, CancellationToken cancellation) => ChangeAsync((record, _) => record, volume, cancellation);

    /// <summary>Removes the addresses of a volume that was deleted, unless there is a new one of that name.</summary>
    /// <inheritdoc cref="ChangeAsync(Func{ServiceAddressRecord, IReadOnlyList{string}, ServiceAddressRecord}, CancellationToken)"/>
    public Task ForgetAsync(string volume, CancellationToken cancellation) => ChangeAsync(
        (record, volumes) => record with
        {
            Addresses = record.Addresses.RemoveAll(address => address.Volume == volume && !volumes.Contains(volume)),
        },
        cancellation);

    private static string? FindProblem(ServiceAddressRecord record)
    {
        if (record.Addresses.Count > ServiceAddressRecord.AddressesMax)
            return $"there are more than {ServiceAddressRecord.AddressesMax} addresses";
        if (record.Addresses.Exists(address => address?.Address is null)) return "an address is missing";
        if (record.Addresses.Select(FindProblem).FirstOrDefault(problem => problem is not null) is { } first) return first;
        if (record.Addresses.DistinctBy(address => address.Ip).Count() < record.Addresses.Count) return "an address is listed twice";

        return record.Addresses.Exists(address => address.Volume is null) == (record.Leader is null)
            ? "\"leader\" must name a volume if there is an address without a volume, and only then"
            : null;
    }

    private async Task ChangeAsync(
        Func<ServiceAddressRecord, IReadOnlyList<string>, ServiceAddressRecord> change, string? leaving, CancellationToken cancellation)
    {
        while (true)
        {
            var value = await control.ReadAsync(ServiceAddressRecord.Key, cancellation);
            var (before, volumes) = (Read(value), await ListVolumesAsync(leaving, cancellation));
            var next = change(before, volumes).WithLeaderAmong(volumes);
            if (next == before) return;

            // A cluster without addresses has no key, as before the first one.
            var json = ClusterJson.Write(next, ClusterJson.TypeWithDefaults<ServiceAddressRecord>());
            var isDone = next.Addresses.IsEmpty
                ? value is null || await control.DeleteAsync(ServiceAddressRecord.Key, value.Version, cancellation)
                : await control.CompareAndSetAsync(ServiceAddressRecord.Key, value?.Version ?? 0, json, cancellation) is not null;
            if (isDone) return;
        }
    }

    // The first volume is counted before its record exists.
    private async Task<IReadOnlyList<string>> ListVolumesAsync(string? without, CancellationToken cancellation) =>
    [
        .. (await control.ListAsync(VolumeRecords.Prefix, cancellation)).Values.Keys.Select(key => key[VolumeRecords.Prefix.Length..])
            .Where(volume => volume != without).OrderBy(volume => volume != GatewayOptions.FirstVolume)
            .DefaultIfEmpty(GatewayOptions.FirstVolume),
    ];
}
