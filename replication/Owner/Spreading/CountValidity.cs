using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Spreading;

/// <summary>
/// Decides whether the last count of the trays still serves. How safe they are changes only with the layout, the nodes, a move or a new
/// tray. Sizes and ages may be a little late, so a volume at rest reads the same number of trays a second, however many it has.
/// </summary>
/// <remarks>One loop.</remarks>
internal sealed class CountValidity(TimeProvider time)
{
    private static readonly TimeSpan PerTray = TimeSpan.FromMilliseconds(5);

    /// <summary>The next moves may be waiting for the reports of the nodes, or for another attempt.</summary>
    private static readonly TimeSpan AfterChange = TimeSpan.FromSeconds(5);

    private CountBasis? _basis;
    private long _changedAt;
    private long? _restsSince;
    private int _trays;

    public bool Holds(CountBasis basis) => _restsSince is { } since && time.GetElapsedTime(since) < _trays * PerTray && IsSame(basis);

    /// <param name="basis">As it was before the count.</param>
    /// <param name="isBusy">Trays are being moved or adopted.</param>
    public void NoteCount(CountBasis basis, int trays, bool isBusy)
    {
        if (isBusy || !IsSame(basis)) _changedAt = time.GetTimestamp();
        (_basis, _trays) = (basis, trays);
        _restsSince = time.GetElapsedTime(_changedAt) >= AfterChange ? time.GetTimestamp() : null;
    }

    private bool IsSame(CountBasis basis) =>
        _basis?.Generation == basis.Generation && _basis.Nodes.SequenceEqual(basis.Nodes) && _basis.Open.SequenceEqual(basis.Open);
}

/// <param name="Generation">Of the record.</param>
/// <param name="Open">The trays that may get slices, and the next one.</param>
internal sealed record CountBasis(
    ulong Generation, IReadOnlyList<(Presence Presence, Guid Disk, bool IsWhole)> Nodes, IReadOnlyList<TrayId> Open);
