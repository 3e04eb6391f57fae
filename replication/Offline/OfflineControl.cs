using Gateway.Replication.Control;

namespace Gateway.Replication.Offline;

/// <summary>Reads the file of an embedded control plane without a lock, and without creating anything.</summary>
public static class OfflineControl
{
    /// <summary>Empty if the directory or the file does not exist.</summary>
    /// <exception cref="ControlPlaneException">The file is damaged.</exception>
    public static ControlView Read(string directory)
    {
        if (!Directory.Exists(directory)) return new ControlView(new Dictionary<string, ControlValue>());

        using var disk = new ReadOnlyDisk(directory);
        return new ControlView(new ControlFile(disk).Load().Values);
    }
}
