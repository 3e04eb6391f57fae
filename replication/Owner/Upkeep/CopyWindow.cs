using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>
/// How much heal copies to one node at once. Many slices share a flush. But clients wait behind them, and on a slow link the last one
/// would time out. So the window grows only to twice what was copied quickly.
/// </summary>
internal sealed class CopyWindow
{
    public const int SlicesMax = 256;
    public const int SlicesMin = 32;

    /// <summary>Shorter slices are written together.</summary>
    public const int SmallBytes = 64 << 10;

    private const int BytesMin = SliceLimits.BytesMax;
    private const int BytesMax = 32 << 20;

    private static readonly TimeSpan Quick = TimeSpan.FromSeconds(1);

    private int _slices = SlicesMin;
    private int _bytes = BytesMin;

    public CopyRoute Route { get; } = new();

    /// <summary>The first slices that fit, and at least one.</summary>
    /// <param name="nodes">How many are being healed. They share the largest window, which limits the memory.</param>
    public List<OwedSlice> Take(List<OwedSlice> next, bool isLimited, int nodes)
    {
        var slices = Math.Min(isLimited ? SlicesMin : _slices, SlicesMax / nodes);
        var bytesLeft = Math.Min(isLimited ? BytesMin : _bytes, BytesMax / nodes);
        return [.. next.TakeWhile((one, at) => (bytesLeft -= one.Slice.Length) >= 0 && at < slices || at == 0)];
    }

    public void Note(List<OwedSlice> window, bool isCopied, TimeSpan taken)
    {
        if (isCopied) Route.Note(window.Select(one => one.Slice.Length).Where(bytes => bytes >= SmallBytes).Sum(), taken);
        if (!isCopied || taken > 2 * Quick)
        {
            (_slices, _bytes) = (Math.Max(SlicesMin, _slices / 2), Math.Max(BytesMin, _bytes / 2));
        }
        else if (taken < Quick)
        {
            _slices = Math.Clamp(2 * window.Count, _slices, SlicesMax);
            _bytes = Math.Clamp(2 * window.Sum(one => one.Slice.Length), _bytes, BytesMax);
        }
    }
}
