using System.Security.Cryptography;
using Gateway.Bench;

const int ExitSuccess = 0;
const int ExitMissed = 1;
const int ExitUsage = 2;

BenchOptions options;
try
{
    options = BenchOptions.Parse(args);
}
catch (FormatException error)
{
    Console.Error.WriteLine($"bench: {error.Message}\n{BenchOptions.Usage}");
    return ExitUsage;
}

// A server remembers the transaction ids of its clients for a while, across runs.
var xid = (uint)RandomNumberGenerator.GetInt32(int.MaxValue);
var met = options.Command switch
{
    "growth" => new Growth(options.Targets[0], options.Size, options.Pid).Run(Console.Out, xid),
    "single" => new SingleWrites(options.Targets[0], options.Directory!, options.Rounds).Run(Console.Out, xid),
    "idle" => await new Idle(options.Targets[0], options.Size, options.Pid, options.Rounds).RunAsync(Console.Out, xid),
    "degraded" => await new Degraded(options.Targets[0], options.Pid, options.Status!, options.Token!, options.Rounds)
        .RunAsync(Console.Out, xid),
    "flush" => PrintFlush(options.Directory!),
    "write" or "read" => PrintRate(options, xid),
    "creates" => await PrintCreatesAsync(options, xid),
    "tree" => PrintTree(options, xid),
    "churn" => MakeAndRemove(options, xid),
    "durable" => await PrintDurableAsync(options, xid),
    _ => await CompareAsync(options, xid) == 0 || !options.Check,
};
return met ? ExitSuccess : ExitMissed;

// In nanoseconds, for scripts.
static bool PrintFlush(string directory)
{
    using var disk = new DiskFlushes(directory);
    Console.Out.WriteLine((long)Quantile.Of(disk.Run(1000).Select(time => time.TotalNanoseconds), 0.5));
    return true;
}

// In MiB/s, for scripts.
static bool PrintRate(BenchOptions options, uint xid)
{
    using var share = options.Targets[0].Mount(xid);
    var file = new LargeFile(share, options.Name, options.Size);
    Console.Out.WriteLine(FormattableString.Invariant($"{(options.Command == "write" ? file.Write() : file.Read()):0.00}"));
    return true;
}

static async Task<bool> PrintCreatesAsync(BenchOptions options, uint xid)
{
    var (alone, beside) = await SingleCreates.RunAsync(options.Targets[0], options.Name, options.Size, xid);
    Console.Out.WriteLine(FormattableString.Invariant($"{alone:0.00} {beside:0.00}"));
    return true;
}

static bool PrintTree(BenchOptions options, uint xid)
{
    using var share = options.Targets[0].Mount(xid);
    Console.Out.WriteLine(FormattableString.Invariant($"{new TreeCopy(share, options.Size.Depth).Run(options.Directory!, options.Name):0.00}"));
    return true;
}

static bool MakeAndRemove(BenchOptions options, uint xid)
{
    using var share = options.Targets[0].Mount(xid);
    var files = new SmallFiles(share, share.Pipeline(options.Size.Depth), options.Name, options.Size.Files);
    var content = RandomNumberGenerator.GetBytes(4096);
    foreach (var step in new Action<int>[] { files.Create, i => files.Write(i, content), files.Remove })
    {
        for (var i = 0; i < files.Count; i++) step(i);
        files.Drain();
    }

    return true;
}

// For each line of input, one turn of the load, and its rounds a second.
static async Task<bool> PrintDurableAsync(BenchOptions options, uint xid)
{
    using var load = new DurableLoad(options.Targets[0], xid);
    while (await Console.In.ReadLineAsync() is not null)
        Console.Out.WriteLine((long)(await load.RunAsync(TimeSpan.FromSeconds(6))).Rate(DurableOperation.Write));
    return true;
}

// Returns how many targets were missed.
static async Task<int> CompareAsync(BenchOptions options, uint xid)
{
    var targets = options.Directory is null ? options.Targets : [.. options.Targets, BareServer.Start(options.Directory)];
    var isInMemory = options.Directory is not null && new DriveInfo(options.Directory).DriveType == DriveType.Ram;
    var comparison = new Comparison(targets, options.Size, isInMemory) { Rest = options.Rest };
    xid = await comparison.RunAsync(options.WarmUpRounds, options.Rounds, xid);
    var missed = comparison.Print(Console.Out);
    foreach (var (target, pid) in options.Targets.Zip(options.Pids))
    {
        Console.Out.WriteLine(
            $"memory of {target.Name}: {ProcessMemory.Own(pid) >> 20} MiB of its own now; "
            + $"{ProcessMemory.ResidentPeak(pid) >> 20} MiB at most with mapped files");
    }

    if (options.Command == "history")
    {
        using var share = options.Targets[0].Mount(xid);
        var history = new History(share, options.Size.Depth, options.Pid, TimeProvider.System);
        missed += await history.ListAsync(Console.Out) ? 0 : 1;
        missed += await history.RestoreAsync(Console.Out, options.RestoredFiles, options.Nasgate!) ? 0 : 1;
    }

    return missed;
}
