namespace Gateway.Replication.Owner.Upkeep;

/// <summary>
/// Whether heal lets a node pull. It does unless the owner is much faster, as when the only other source is at another site. Now and
/// then one window takes the other route, to compare them.
/// </summary>
internal sealed class CopyRoute
{
    private const int WindowsPerProbe = 32;

    /// <summary>The time of fewer bytes says little about a route.</summary>
    private const int SampleBytesMin = 1 << 20;

    private double _pulledRate;
    private double _sentRate;
    private int _windows;

    public bool Pulls => _sentRate > 2 * _pulledRate == (_windows == WindowsPerProbe - 1);

    /// <summary>Ends a window.</summary>
    /// <param name="bytes">Of the slices that are large enough for a pull.</param>
    public void Note(int bytes, TimeSpan taken)
    {
        if (bytes < SampleBytesMin) return;
        (Pulls ? ref _pulledRate : ref _sentRate) = bytes / taken.TotalSeconds;
        _windows = (_windows + 1) % WindowsPerProbe;
    }
}
