using System.Text.Json.Serialization;
using Gateway.Cluster.Records;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Machines.Certificates;

/// <summary>The keys <c>certificates/…</c> of the control plane.</summary>
internal sealed class CertificateRecords(IControlPlane control)
{
    public const string Prefix = ControlKeys.Certificates;

    private const string IssuedPrefix = Prefix + "keys/";

    public StoredRecord<RevocationRecord> Revoked { get; } = new(control, Prefix + "revoked", CertificateJson.Default.RevocationRecord);

    /// <param name="key">A <see cref="MachineRecord.Key"/>.</param>
    public StoredRecord<IssuedRecord> Issued(string key) => new(control, IssuedPrefix + key, CertificateJson.Default.IssuedRecord);

    public async Task<IReadOnlyList<(string Key, IssuedRecord Record)>> ListIssuedAsync(CancellationToken cancellation) =>
    [
        .. (await control.ListAsync(IssuedPrefix, cancellation)).Values.Select(
            value => (value.Key[IssuedPrefix.Length..], ClusterJson.Read(value.Key, value.Value, CertificateJson.Default.IssuedRecord))),
    ];
}

/// <summary>The cluster's certificate authority. Every machine but a witness has it in its directory.</summary>
/// <param name="Certificate">In PEM.</param>
/// <param name="SealedKey">Its private key, encrypted under the cluster's secret.</param>
internal sealed record AuthorityRecord(string Certificate, string SealedKey);

/// <summary>The certificates of one machine.</summary>
/// <param name="Certificates">In PEM, by the names of their files without <c>.crt</c>.</param>
/// <param name="Serials">Of these, and of all earlier ones that have not expired.</param>
internal sealed record IssuedRecord(string Machine, IReadOnlyDictionary<string, string> Certificates, IReadOnlyList<IssuedSerial> Serials);

/// <param name="Serial">In hex.</param>
internal sealed record IssuedSerial(string Serial, DateTimeOffset Expires);

/// <summary>The machines that were removed, the latest last.</summary>
/// <param name="Number">Grows with every change.</param>
/// <param name="List">Their serial numbers as a certificate revocation list in DER, for etcd.</param>
internal sealed record RevocationRecord(long Number, IReadOnlyList<RevokedMachine> Machines, ReadOnlyMemory<byte> List)
{
    /// <summary>More than are removed within the lifetime of a certificate.</summary>
    public const int MachinesMax = 256;

    [JsonIgnore]
    public IReadOnlySet<string> Keys => Machines.Select(machine => machine.Key).ToHashSet();
}

/// <param name="Key">Its <see cref="MachineRecord.Key"/>.</param>
internal sealed record RevokedMachine(string Name, string Key, IReadOnlyList<IssuedSerial> Serials);

[JsonSerializable(typeof(IssuedRecord))]
[JsonSerializable(typeof(RevocationRecord))]
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
internal sealed partial class CertificateJson : JsonSerializerContext;
