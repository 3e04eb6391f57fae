using Gateway.Replication.Control;

namespace Gateway.Cluster.Records;

/// <summary>The volumes that are closed to clients. Each has a key in the control plane, whose value does not matter.</summary>
/// <remarks>Calls throw <see cref="ControlPlaneException"/> if the control plane is unreachable.</remarks>
internal static class StoppedVolumes
{
    public const string Prefix = "stopped/";

    /// <summary>An older gateway ignores the key, and would serve the volume after a takeover.</summary>
    public static readonly FormatNeed Need = new("stopping a volume", 4);

    /// <summary>The names in a view of <see cref="Prefix"/>.</summary>
    public static IReadOnlySet<string> Read(ControlView view) => view.Values.Keys.Select(key => key[Prefix.Length..]).ToHashSet();

    public static Task SetAsync(IControlPlane control, string volume, bool isStopped, CancellationToken cancellation) => isStopped
        ? SharingRecords.SetAsync(control, Prefix + volume, "{}", cancellation)
        : control.DeleteAsync(Prefix + volume, cancellation);
}
