namespace Gateway.Replication.Control;

/// <summary>Operations that every control plane gets from its basic ones.</summary>
public static class ControlPlaneExtensions
{
    private const string ProbeKey = "probe";

    /// <summary>Deletes the key whatever its version. Returns false if it did not exist.</summary>
    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    public static async Task<bool> DeleteAsync(this IControlPlane control, string key, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(control);
        while (await control.ReadAsync(key, cancellation) is { } value)
        {
            if (await control.DeleteAsync(key, value.Version, cancellation)) return true;
        }

        return false;
    }

    /// <summary>Finds out whether a takeover could write. A full etcd still answers reads. The condition never holds.</summary>
    /// <exception cref="ControlPlaneException">It does not answer, or refuses writes.</exception>
    public static async Task ProbeWriteAsync(this IControlPlane control, CancellationToken cancellation) =>
        await control.CompareAndSetAsync(ProbeKey, long.MaxValue, "{}", cancellation);
}
