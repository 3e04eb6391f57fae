using System.Globalization;
using System.Net;
using System.Security.Cryptography;

namespace Gateway.Cluster.Drills;

/// <summary>Moves a volume to another gateway while a client writes, and measures how long that client waits.</summary>
internal static class FailoverDrill
{
    private static readonly TimeSpan Lead = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(20);

    /// <param name="servers">Where clients find the volume, before and after the change.</param>
    /// <param name="change">Triggers the failover or the move.</param>
    /// <exception cref="IOException">The volume cannot be written, before or after the change.</exception>
    public static async Task<DrillResult> RunAsync(
        IReadOnlyList<IPEndPoint> servers, string volume, Func<Task> change, TimeProvider time, CancellationToken stop)
    {
        var name = ".nasgate-drill-" + Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(4));
        var probe = new WriteProbe(servers, "/" + volume, name, AnswerMax, time);
        try
        {
            await probe.BeginAsync(stop);
            await WriteDuringAsync(probe, change, time, stop);
            var isRight = await probe.EndAsync(stop);
            return new DrillResult(probe.LongestGap, probe.Acknowledged, isRight);
        }
        catch
        {
            await probe.TryRemoveAsync();
            throw;
        }
    }

    private static async Task WriteDuringAsync(WriteProbe probe, Func<Task> change, TimeProvider time, CancellationToken stop)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var writing = probe.RunAsync(over.Token);
        try
        {
            await Task.Delay(Lead, time, stop);
            await change();
            await UntilWritesGoOnAsync(probe, time, stop);
            await Task.Delay(Lead, time, stop);
        }
        finally
        {
            await over.CancelAsync();
            await writing;
        }
    }

    private static async Task UntilWritesGoOnAsync(WriteProbe probe, TimeProvider time, CancellationToken stop)
    {
        var (count, began) = (probe.Acknowledged, time.GetTimestamp());
        while (probe.Acknowledged <= count)
        {
            if (time.GetElapsedTime(began) > WaitMax) throw new IOException($"no write was acknowledged for {WaitMax.TotalSeconds} s");
            await Task.Delay(Look, time, stop);
        }
    }
}

/// <summary>The result of a drill.</summary>
/// <param name="LongestGap">The longest time in which no write was acknowledged.</param>
/// <param name="Acknowledged">The number of acknowledged writes.</param>
/// <param name="ContentIsRight">Whether the file contains the last acknowledged write.</param>
internal sealed record DrillResult(TimeSpan LongestGap, ulong Acknowledged, bool ContentIsRight)
{
    public override string ToString()
    {
        var content = ContentIsRight ? "right" : "WRONG";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"longest gap {LongestGap.TotalMilliseconds:0} ms, {Acknowledged} writes acknowledged, content {content}");
    }
}
