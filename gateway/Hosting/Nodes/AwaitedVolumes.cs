using Gateway.Cluster.Machines.Disks;
using Gateway.Replication.Links;
using Gateway.Replication.Nodes;
using Gateway.Replication.Wire;
using Microsoft.Extensions.Logging;

namespace Gateway.Hosting.Nodes;

/// <summary>The volumes of a node whose disk may be missing or broken. Links are refused until it can be opened.</summary>
/// <remarks>Links enter from any thread.</remarks>
internal sealed class AwaitedVolumes(NodeVolumesOptions options, TimeProvider time, ILoggerFactory loggers) : INodeVolumes, IAsyncDisposable
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(3);

    private readonly CancellationTokenSource _stopping = new();
    private readonly ILogger _logger = loggers.CreateLogger<AwaitedVolumes>();
    private Task _retrying = Task.CompletedTask;
    private volatile NodeVolumes? _opened;
    private volatile string _problem = "";

    public string Node => options.Node;

    public NodeVolumes? Opened => _opened;

    private NodeVolumes Required => _opened ?? throw new LinkRefusedException(LinkRefusal.Unavailable, _problem);

    /// <summary>Completes after the first attempt.</summary>
    public async Task StartAsync()
    {
        if (!await TryOpenAsync()) _retrying = RetryAsync();
    }

    public NodeEntry Enter(Guid volume) => Required.Enter(volume);

    public NodeEntry EnterExisting(Guid volume) => Required.EnterExisting(volume);

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _retrying;
        _stopping.Dispose();
        if (_opened is not null) await _opened.DisposeAsync();
    }

    private FailedDisk? FindAbsence(string target)
    {
        var links = new DiskLinks(Path.GetDirectoryName(options.DataDirectory)!);
        return links.List().FirstOrDefault(node => DiskLinks.TargetOf(node) == target) is { } own ? links.FindAbsence(own) : null;
    }

    private async Task RetryAsync()
    {
        do await Task.Delay(RetryDelay, time, _stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (!_stopping.IsCancellationRequested && !await TryOpenAsync());
    }

    private async Task<bool> TryOpenAsync()
    {
        var target = new FileInfo(options.DataDirectory).LinkTarget ?? options.DataDirectory;
        var problem = $"{target} is missing: mount its disk";
        try
        {
            if (Directory.Exists(target)) _opened = await NodeVolumes.OpenAsync(options, time, loggers);
            else if (FindAbsence(target) is { State: FailedDisk.Misplaced } misplaced) problem = $"its {misplaced}";
        }
        catch (Exception error)
        {
            problem = error.Message.TrimEnd('.');
        }

        if (_opened is not null) return true;
        if (problem != _problem) Log.DiskUnusable(_logger, Node, problem);
        _problem = problem;
        return false;
    }
}
