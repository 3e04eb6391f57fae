using Gateway.Machines.Certificates;
using Gateway.Machines.Joining;

namespace Gateway.Machines;

/// <summary>Detects a member that has lost its identity, its key or a certificate. Without them it cannot reach the cluster.</summary>
internal static class LostMachineFile
{
    public const string Advice =
        "restore it from a backup, or remove this machine with nasgate machine remove on another one, and join again with an empty data "
        + "directory; if the other machines are lost for good, run nasgate recover";

    /// <summary>Describes the loss; null if the directory is complete, or is not that of a member.</summary>
    /// <inheritdoc cref="MachineDirectory.ReadIdentity" path="/exception"/>
    public static string? Describe(MachineDirectory directory)
    {
        var missing = directory.ReadIdentity() is { } identity
            ? new CertificateFiles(directory).ListRequired(identity.Own).FirstOrDefault(file => !File.Exists(file))
            : ControlMove.IsRetired(directory.DataDirectory) ? directory.IdentityFile : null;
        return missing is null ? null : $"this machine belongs to a cluster, but {missing} is missing";
    }
}
