namespace Gateway.Replication.Control;

/// <summary>Deletes keys of the control plane without a condition.</summary>
public static class ControlDeletion
{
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
}
