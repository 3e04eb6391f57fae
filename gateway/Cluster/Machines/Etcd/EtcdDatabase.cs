using Gateway.Replication.Control;
using Gateway.Replication.Control.Etcd;

namespace Gateway.Cluster.Machines.Etcd;

/// <summary>The values in the database of this machine's stopped member.</summary>
internal static class EtcdDatabase
{
    /// <summary>
    /// Needs no quorum and changes nothing. The changes of the last moments may be missing. After an interrupted founding, these are
    /// the values from before it.
    /// </summary>
    /// <returns>Null if the machine has no database.</returns>
    /// <exception cref="StartException">The database is damaged or cannot be read, or its member runs.</exception>
    public static ControlView? Read(MachineDirectory directory, Guid cluster)
    {
        var files = new EtcdFiles(directory);
        var candidates = files.ReadMemory() is { IsFounding: true } ? files.ListAside() : [files.Data, .. files.ListAside()];
        if (candidates.Select(EtcdFiles.DatabaseIn).FirstOrDefault(File.Exists) is not { } file) return null;

        try
        {
            return EtcdFile.Read(file, cluster);
        }
        catch (ControlPlaneException error)
        {
            throw new StartException(error.Message, error);
        }
    }
}
