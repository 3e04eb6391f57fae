using System.Diagnostics;
using System.Globalization;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;

namespace Gateway.Bench;

/// <summary>
/// What one gets from a history: a directory listed as it was, beside the same directory now, and a large one restored by the command. What
/// the history costs is for <see cref="Comparison"/>.
/// </summary>
/// <param name="share">Of a gateway that keeps the past.</param>
/// <param name="depth">Calls under way while files are made and changed.</param>
/// <param name="pid">The gateway, for its memory; 0 for none.</param>
/// <param name="clock">The gateway's.</param>
internal sealed class History(NfsShare share, int depth, int pid, TimeProvider clock)
{
    private const int ListedFiles = 1000;
    private const int Listings = 100;
    private const uint ListBytes = 64 << 10;
    private const double ListRatioMax = 3;
    private const double RestoreSecondsMax = 10;
    private const int OldBytes = 1000;
    private const int NewBytes = 3000;

    /// <summary>Before a restore, one file of so many is written again, and one removed.</summary>
    private const int ChangedEvery = 10;

    private readonly CallPipeline _pipeline = share.Pipeline(depth);
    private readonly byte[] _content = new byte[NewBytes];

    /// <summary>Returns false when the past takes too long, compared with the present.</summary>
    public async Task<bool> ListAsync(TextWriter output)
    {
        var files = Make("history.list", ListedFiles);
        var second = await BeginSecondAsync();
        for (var i = 0; i < files.Count; i++) files.Write(i, _content);
        files.Drain();
        var before = Find(Find(files.Directory, ".snapshots"), Format(second));
        var (present, past) = (new List<double>(), new List<double>());
        for (var i = 0; i < Listings; i++)
        {
            present.Add(TimeList(files.Directory, files.Count, NewBytes));
            past.Add(TimeList(before, files.Count, OldBytes));
        }

        var (now, then) = (Quantile.Median(present), Quantile.Median(past));
        var isMet = then <= ListRatioMax * now;
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{files.Count} files listed with attributes: {now:0.00} ms now, {then:0.00} ms as they were before a change ({then / now:0.00}x); "
            + $"the first time {past[0]:0.00} ms"));
        output.WriteLine($"at most {ListRatioMax}x: {(isMet ? "met" : "MISSED")}");
        return isMet;
    }

    /// <summary>Returns false when the restore takes too long.</summary>
    /// <param name="count">Files in the directory.</param>
    /// <param name="command">The program <c>nasgate</c>. Its environment says which gateway to ask.</param>
    public async Task<bool> RestoreAsync(TextWriter output, int count, string command)
    {
        const string name = "history.restore";
        var files = Make(name, count);
        var second = await BeginSecondAsync();
        for (var i = 0; i < count; i += ChangedEvery) files.Write(i, _content);
        for (var i = 1; i < count; i += ChangedEvery) files.Remove(i);
        files.Drain();

        var began = Stopwatch.GetTimestamp();
        using (var restore = Process.Start(command, ["restore", $"/{name}", "--at", Format(second)]))
        {
            await restore.WaitForExitAsync();
            if (restore.ExitCode != 0) throw new IOException($"nasgate restore ended with {restore.ExitCode}.");
        }

        var took = Stopwatch.GetElapsedTime(began);
        TimeList(Find(share.Root, name), count, OldBytes);
        var isMet = took.TotalSeconds <= RestoreSecondsMax;
        var memory = pid == 0 ? 0 : ProcessMemory.Own(pid) >> 20;
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"{count} files restored in {took.TotalSeconds:0.0} s; the gateway has {memory} MiB of its own"));
        output.WriteLine($"at most {RestoreSecondsMax} s: {(isMet ? "met" : "MISSED")}");
        return isMet;
    }

    private static string Format(long second) =>
        DateTimeOffset.FromUnixTimeSeconds(second).ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    private SmallFiles Make(string directory, int count)
    {
        var files = new SmallFiles(share, _pipeline, directory, count);
        for (var i = 0; i < count; i++) files.Create(i);
        files.Drain();
        for (var i = 0; i < count; i++) files.Write(i, _content.AsSpan(0, OldBytes));
        files.Drain();
        return files;
    }

    /// <summary>Waits for the next second. Its past has all that was answered until now, and nothing that is changed from now on.</summary>
    private async Task<long> BeginSecondAsync()
    {
        var second = clock.GetUtcNow().ToUnixTimeSeconds() + 1;
        var begin = DateTimeOffset.FromUnixTimeSeconds(second);
        while (begin - clock.GetUtcNow() is { Ticks: > 0 } rest) await Task.Delay(rest + TimeSpan.FromMilliseconds(1), clock);
        return second;
    }

    private Nfs3Handle Find(in Nfs3Handle directory, string name)
    {
        var found = share.Lookup(directory, name);
        return found.Status == Nfs3Status.Ok ? found.Handle : throw new NfsStatusException($"LOOKUP of {name}", found.Status);
    }

    /// <summary>Milliseconds for a whole list.</summary>
    /// <exception cref="IOException">It has not so many files, each of so many bytes.</exception>
    private double TimeList(in Nfs3Handle directory, int files, int bytes)
    {
        var began = Stopwatch.GetTimestamp();
        var (found, cookie, verifier, isEnd) = (0, 0UL, 0UL, false);
        while (!isEnd)
        {
            var page = share.ReadDirPlus(directory, cookie, verifier, ListBytes);
            if (page.Status != Nfs3Status.Ok) throw new NfsStatusException("READDIRPLUS", page.Status);
            foreach (var entry in page)
            {
                cookie = entry.Cookie;
                if (entry.Attributes is { Type: Nfs3FileType.Regular } file && file.Size == (ulong)bytes) found++;
            }

            (verifier, isEnd) = (page.CookieVerifier, page.IsEndOfDirectory);
        }

        return found == files
            ? Stopwatch.GetElapsedTime(began).TotalMilliseconds
            : throw new IOException($"A list has {found} files of {bytes} bytes instead of {files}.");
    }
}
