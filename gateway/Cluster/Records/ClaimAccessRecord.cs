using System.Net;
using System.Text.Json;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Records;

/// <summary>Key <c>claim-access</c>: the machines that may mount claims, and which tokens of the CSI driver are valid (ADR 48).</summary>
internal sealed record ClaimAccessRecord
{
    public const string Key = "claim-access";
    public const int MachinesMax = 5000;

    /// <summary>etcd takes 1.5 MiB in a request.</summary>
    public const int BytesMax = 1 << 20;

    public IReadOnlyList<ClaimMachine> Machines { get; init; } = [];

    /// <summary>Tokens of the driver that were issued until then are refused.</summary>
    public DateTimeOffset Revoked { get; init; }

    /// <param name="value">Null if the key is absent.</param>
    /// <param name="source">Where the value is, for the message.</param>
    /// <exception cref="StartException">The value is not a valid record.</exception>
    public static ClaimAccessRecord Read(ControlValue? value, string source = ClusterJson.ControlPlane)
    {
        var record = value is null ? new() : ClusterJson.Read(Key, value, ClusterJson.TypeWithDefaults<ClaimAccessRecord>(), source);
        var problem = record.Machines.Select(one => one is null ? "a machine is null" : one.Problem()).OfType<string>().FirstOrDefault();
        return problem is null ? record : throw new StartException($"{Key} in {source}: {problem}");
    }

    public ClaimMachine? Find(string name) => Machines.FirstOrDefault(one => one.Name == name);

    public ClaimAccessRecord Without(string name) => this with { Machines = [.. Machines.Where(one => one.Name != name)] };

    public ClaimAccessRecord With(ClaimMachine machine) =>
        this with { Machines = [.. Without(machine.Name).Machines.Append(machine).OrderBy(one => one.Name, StringComparer.Ordinal)] };

    public HashSet<IPAddress> ListAddresses() =>
    [
        .. Machines.SelectMany(one => one.Addresses).Select(IPAddress.Parse).Select(one => one.IsIPv4MappedToIPv6 ? one.MapToIPv4() : one),
    ];

    public string ToJson() => JsonSerializer.Serialize(this, JsonSerializerOptions.Web);
}
