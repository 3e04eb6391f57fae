using System.Diagnostics;
using System.Globalization;

namespace Gateway.Bench;

/// <summary>
/// Creates files until there are many, and compares what one costs at the end with what one cost near the first
/// 10,000. A file is several rows, so the millions of rows come before the millions of files.
/// </summary>
internal sealed class Growth(Target target, LoadSize size, int pid)
{
    private const int FilesPerDirectory = 100_000;
    private const int WindowFiles = 10_000;
    private const int ReportFiles = 100_000;
    private const double CostRatioMax = 1.5;

    /// <summary>Returns false when the cost has grown by more than half.</summary>
    public bool Run(TextWriter output, uint firstXid)
    {
        using var share = target.Mount(firstXid);
        var pipeline = share.Pipeline(size.Depth);
        // The first window warms the server up; the second is the measure.
        var windows = new List<double>();
        var started = Stopwatch.GetTimestamp();
        for (var first = 0; first < size.Files; first += FilesPerDirectory)
        {
            var name = string.Create(CultureInfo.InvariantCulture, $"growth.{first / FilesPerDirectory}");
            var files = new SmallFiles(share, pipeline, name, Math.Min(FilesPerDirectory, size.Files - first));
            for (var i = 0; i < files.Count; i++)
            {
                files.Create(i);
                var made = first + i + 1;
                if (made % WindowFiles == 0)
                {
                    windows.Add(Stopwatch.GetElapsedTime(started).TotalMicroseconds / WindowFiles);
                    started = Stopwatch.GetTimestamp();
                }

                if (made % ReportFiles == 0)
                    Report(output, made, windows);
            }

            files.Drain();
        }

        return windows.Count < 3 || Verdict(output, windows);
    }

    private void Report(TextWriter output, int files, List<double> windows) =>
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{files,10} files: {Quantile.Median(windows[^10..]),7:0.0} us each, {OwnMebibytes} MiB of its own"));

    private long OwnMebibytes => pid == 0 ? 0 : ProcessMemory.Own(pid) >> 20;

    private static bool Verdict(TextWriter output, List<double> windows)
    {
        var first = Quantile.Median(windows[1..Math.Min(windows.Count, 6)]);
        var last = Quantile.Median(windows[^Math.Min(windows.Count, 10)..]);
        var met = last <= CostRatioMax * first;
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"a file costs {first:0.0} us near the first 10,000, {last:0.0} us at the end: {last / first:0.00}x;"));
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{CostRatioMax}x is {(met ? "met" : "MISSED")}"));
        return met;
    }
}
