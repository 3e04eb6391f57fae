using System.Diagnostics;

namespace Gateway.Bench;

/// <summary>Creates one file at a time: alone, and while another connection writes a large file.</summary>
internal static class SingleCreates
{
    private const int FilesMax = 100_000;
    private static readonly TimeSpan Alone = TimeSpan.FromSeconds(2);

    /// <summary>In files a second.</summary>
    public static async Task<(double Alone, double Beside)> RunAsync(Target target, string name, LoadSize size, uint xid)
    {
        using var writer = target.Mount(xid);
        using var share = target.Mount(unchecked(xid + size.XidsPerRound));
        var pipeline = share.Pipeline(1);
        var alone = CreateUntil(new SmallFiles(share, pipeline, $"{name}-alone", FilesMax), Task.Delay(Alone));
        var files = new SmallFiles(share, pipeline, $"{name}-beside", FilesMax);
        var write = Task.Run(new LargeFile(writer, name, size).Write);
        var beside = CreateUntil(files, write);
        await write;
        return (alone, beside);
    }

    private static double CreateUntil(SmallFiles files, Task end)
    {
        var (began, count) = (Stopwatch.GetTimestamp(), 0);
        for (; count < FilesMax && !end.IsCompleted; count++)
        {
            files.Create(count);
            files.Drain();
        }

        return count / Stopwatch.GetElapsedTime(began).TotalSeconds;
    }
}
