using System.Net;

namespace Gateway.Network.Discovery;

/// <summary>What a gateway tells the computers in its networks.</summary>
/// <param name="Id">The same at all gateways of the cluster. It is public.</param>
/// <param name="Name">One label, without <c>.local</c>.</param>
/// <param name="Listen">The address that the gateway listens on.</param>
internal sealed record Offer(Guid Id, string Name, IPAddress Listen)
{
    /// <summary>The service addresses that the name leads to, on the devices that have one.</summary>
    public IReadOnlyList<IPAddress> ServiceAddresses { get; init; } = [];

    /// <summary>The NetBIOS name of the Active Directory that the cluster is a member of; null for none.</summary>
    public string? Domain { get; init; }

    /// <summary>Null if there is no share.</summary>
    public int? SmbPort { get; init; }

    /// <summary>The shares that Time Machine lists.</summary>
    public IReadOnlyList<string> BackupShares { get; init; } = [];

    public int NfsPort { get; init; }

    /// <summary>The paths of the exports that have clients.</summary>
    public IReadOnlyList<string> Exports { get; init; } = [];

    public bool IsSameAs(Offer? other) =>
        other is not null && (Id, Name, Domain, SmbPort, NfsPort) == (other.Id, other.Name, other.Domain, other.SmbPort, other.NfsPort)
        && Listen.Equals(other.Listen) && ServiceAddresses.SequenceEqual(other.ServiceAddresses)
        && BackupShares.SequenceEqual(other.BackupShares) && Exports.SequenceEqual(other.Exports);
}
