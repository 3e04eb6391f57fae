using Gateway.Cluster.Machines.Certificates;
using Gateway.Cluster.Machines.Etcd;
using Gateway.Cluster.Machines.Joining;

namespace Gateway.Cluster.Machines;

/// <summary>Detects a member whose identity, key or certificate is missing or damaged. Without them it cannot reach the cluster.</summary>
internal static class LostMachineFile
{
    public const string Advice =
        "restore it from a backup, or remove this machine with nasgate machine remove on another one, and join again with an empty data "
        + "directory; if the other machines are permanently lost, run nasgate recover";

    /// <summary>Describes the loss; null if the directory is complete, or is not that of a member.</summary>
    /// <exception cref="StartException">A file cannot be read, or does not match its checksum.</exception>
    public static string? Describe(MachineDirectory directory)
    {
        if (directory.ReadIdentity() is not { } identity)
            return ControlMove.IsRetired(directory.DataDirectory) ? Describe(directory.IdentityFile, "missing") : null;

        var files = new CertificateFiles(directory);
        if (files.ListRequired(identity.Own).FirstOrDefault(file => !File.Exists(file)) is { } missing) return Describe(missing, "missing");

        try
        {
            // Reading verifies their checksums.
            files.ReadRevoked();
            new EtcdFiles(directory).ReadMemory();
            return files.FindDamaged(identity.Own) is { } damaged ? Describe(damaged, "damaged") : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StartException(error.Message, error);
        }
    }

    /// <summary>For a file that <c>recover</c> reads too, and can do without.</summary>
    public static StartException Damaged(string file) => new($"{Describe(file, "damaged")}: {Advice} after moving the file away");

    private static string Describe(string file, string state) => $"this machine belongs to a cluster, but {file} is {state}";
}
