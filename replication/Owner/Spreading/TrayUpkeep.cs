using System.Threading.Channels;

namespace Gateway.Replication.Owner.Spreading;

/// <summary>Counts the trays of a spread volume again and again, and starts the moves that are due (layout.md §5).</summary>
/// <remarks>One loop. Any thread may read the status.</remarks>
/// <param name="createRound">Gets the action that starts the next round.</param>
internal sealed class TrayUpkeep(VolumeSite volume, Func<Action, TrayRound> createRound)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan CountMax = TimeSpan.FromSeconds(3);

    private readonly Channel<bool> _wake = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private volatile TrayRound? _round;

    /// <summary>Null while the volume is not spread.</summary>
    public LayoutStatus? Status => volume.Record is { Layout: { } layout } record && _round?.Counted is var counted
        ? (counted?.Status ?? new LayoutStatus { Layout = layout }) with
        {
            Layout = layout,
            IsCurrent = counted?.Generation == record.ConfigGeneration,
        }
        : null;

    /// <summary>Waits a short while for a status that shows the last change of the layout.</summary>
    public async Task WaitForCountAsync(CancellationToken cancellation)
    {
        var began = volume.Time.GetTimestamp();
        while (Status is not { IsCurrent: true } && volume.Time.GetElapsedTime(began) < CountMax)
            await Task.Delay(PauseMin, volume.Time, cancellation);
    }

    public void Wake() => _wake.Writer.TryWrite(true);

    public async Task RunAsync(CancellationToken cancellation)
    {
        while (volume.Peers.Record.Layout is null) await _wake.Reader.ReadAsync(cancellation);

        var round = _round = createRound(Wake);
        var pace = new CountPace();
        using var moving = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        await using var timer = volume.Time.CreateTimer(_ => Wake(), null, Period, Period);
        try
        {
            while (true)
            {
                var rest = pace.RestAfter(await round.RunAsync(volume.Peers.Record, moving.Token));
                await Task.Delay(rest > PauseMin ? rest : PauseMin, volume.Time, cancellation);
                await _wake.Reader.ReadAsync(cancellation);
            }
        }
        finally
        {
            await moving.CancelAsync();
            await round.EndAsync();
        }
    }
}
