using System.Text.Json.Serialization;
using Gateway.Cluster.Machines.Certificates;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>What a new machine says about itself. Its address is the one from which it connects.</summary>
internal sealed record JoinRequest
{
    /// <summary>That of the token.</summary>
    public required ReadOnlyMemory<byte> Secret { get; init; }

    public required string Name { get; init; }

    /// <summary>The first of its <see cref="MachinePorts"/>.</summary>
    public required int Port { get; init; }

    public required bool Witness { get; init; }

    /// <inheritdoc cref="MachineRecord.Location"/>
    public string? Location { get; init; }

    /// <summary>In a <see cref="Reinstallation"/>, the content that only the old disk has is given up.</summary>
    public bool AcceptsLoss { get; init; }

    /// <summary>The version of its program, for messages.</summary>
    public required string Version { get; init; }

    /// <summary>The newest format that its program knows.</summary>
    public required int Format { get; init; }

    /// <summary>The version of its etcd. Earlier programs do not send it.</summary>
    public Version? Etcd { get; init; }

    /// <summary>Its clock when it sent the request.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <summary>A signing request (PKCS #10, DER). It shows that the machine has the key; only the public key is taken from it.</summary>
    public required ReadOnlyMemory<byte> SigningRequest { get; init; }

    /// <summary>The ports on which it listens during the check, and which the cluster must reach.</summary>
    public required IReadOnlyList<int> Ports { get; init; }
}

/// <summary>The reply to a check that has passed.</summary>
/// <param name="Machines">The other machines, each with the ports that the replying machine can reach there now.</param>
/// <param name="Settings">See <see cref="MachineIdentity.Settings"/>.</param>
internal sealed record JoinCheck(IReadOnlyList<ReachableMachine> Machines, IReadOnlyDictionary<string, string> Settings);

internal sealed record ReachableMachine(MachineRecord Machine, IReadOnlyList<int> Ports);

/// <summary>Everything that a new machine needs in order to start.</summary>
/// <param name="Secret">The cluster's secret in hex; null for a witness.</param>
/// <param name="SealedKey">The key of the authority; null for a witness.</param>
internal sealed record JoinGrant(MachineIdentity Identity, IssuedRecord Issued, RevocationRecord Revoked, string? Secret, string? SealedKey)
{
    // The compiler would print the secret.
    public override string ToString() => $"the admission of {Identity.Name}";
}

/// <summary>A member asks for a new address.</summary>
/// <param name="SigningRequest">As in a <see cref="JoinRequest"/>, but it names the address. The key says which machine it is.</param>
/// <param name="Address">It must connect from there.</param>
internal sealed record MoveRequest(ReadOnlyMemory<byte> SigningRequest, string Address);

/// <param name="Machines">All of them, with the new address.</param>
internal sealed record MoveGrant(IReadOnlyList<MachineRecord> Machines, IssuedRecord Issued, RevocationRecord? Revoked);

internal sealed record JoinRefusal(ErrorCode Code, string Detail);

/// <summary>The invitations that are open, or have expired within the last day.</summary>
internal sealed record InvitationsRecord(IReadOnlyList<InvitationRecord> Invitations);

/// <param name="Id">A MAC of the token's secret under the cluster's. Writing to the control plane is not enough to forge one.</param>
/// <param name="Machines">How many machines may use it.</param>
/// <param name="Keys">The <see cref="MachineRecord.Key"/> of each machine that has.</param>
internal sealed record InvitationRecord(ReadOnlyMemory<byte> Id, DateTimeOffset Expires, int Machines, IReadOnlyList<string> Keys);

[JsonSerializable(typeof(JoinRequest))]
[JsonSerializable(typeof(JoinCheck))]
[JsonSerializable(typeof(JoinGrant))]
[JsonSerializable(typeof(MoveRequest))]
[JsonSerializable(typeof(MoveGrant))]
[JsonSerializable(typeof(JoinRefusal))]
[JsonSerializable(typeof(InvitationsRecord))]
[JsonSerializable(typeof(bool))]
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    UseStringEnumConverter = true)]
internal sealed partial class JoinJson : JsonSerializerContext;
