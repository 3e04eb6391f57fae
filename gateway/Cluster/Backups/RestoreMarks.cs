using Gateway.Cluster.Machines;

namespace Gateway.Cluster.Backups;

/// <summary>Empty files in a data directory, for those who cannot read its control plane.</summary>
internal sealed class RestoreMarks(string data)
{
    public bool IsUnfinished => File.Exists(Restoring);

    /// <summary>The site has the secret of the real one, so a command could not tell their gateways apart by that.</summary>
    public bool IsRehearsal => File.Exists(Rehearsal);

    private string Restoring => Path.Join(data, "restoring");

    private string Rehearsal => Path.Join(data, "rehearsal");

    public void Begin()
    {
        File.WriteAllBytes(Restoring, []);
        MachineDirectory.Sync(data);
    }

    public void Finish()
    {
        File.Move(Restoring, Rehearsal);
        MachineDirectory.Sync(data);
    }

    public void Resume()
    {
        if (IsRehearsal) File.Delete(Rehearsal);
    }
}
