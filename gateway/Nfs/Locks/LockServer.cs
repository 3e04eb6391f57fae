using Gateway.FileSystem;
using Gateway.FileSystem.Trees;
using Gateway.Nfs.Exports;
using Gateway.Nfs.Rpc;
using Microsoft.Extensions.Logging;

namespace Gateway.Nfs.Locks;

/// <summary>The lock manager and the status monitor of the exported volumes.</summary>
internal sealed class LockServer : IAsyncDisposable
{
    private readonly LockVolumes _volumes;
    private readonly GrantCallbacks _callbacks;

    /// <param name="relayPort">See <see cref="GrantCallbacks.RelayPort"/>.</param>
    public LockServer(ExportTable exports, TimeProvider time, ILoggerFactory loggers, int? relayPort = null)
        : this(exports, new(new GrantTimings(), time, loggers.CreateLogger<GrantCallbacks>()) { RelayPort = relayPort }, time, loggers)
    {
    }

    public LockServer(ExportTable exports, GrantCallbacks callbacks, TimeProvider time, ILoggerFactory loggers)
    {
        _callbacks = callbacks;
        _volumes = new LockVolumes(exports, callbacks, loggers.CreateLogger<LockVolumes>());
        var procedures = new LockProcedures(exports, _volumes, callbacks);
        Programs = [new Nlm4Program(procedures, new LockAnswers(time), _volumes, callbacks), new NsmProgram(_volumes)];
    }

    /// <summary>NLM and NSM, to be served with the other programs, and over UDP too.</summary>
    public IReadOnlyList<IRpcProgram> Programs { get; }

    /// <summary>Hosts that hold locks.</summary>
    public int ClientCount => _volumes.ClientCount;

    /// <summary>Granted locks whose clients have not been notified yet.</summary>
    public int PendingGrants => _callbacks.Pending.Count;

    /// <summary>Makes the changes that a volume needs before <see cref="Open"/>. They last as long as the volume is stuck.</summary>
    public static ValueTask<FileStatus> PrepareAsync(FileTree tree) => LockVolumes.PrepareAsync(tree);

    /// <summary>Deletes the saved requests that <see cref="Open"/> has found to be over.</summary>
    public static Task TidyAsync(FileTree tree) => tree.Locks.Saved.DeleteEndedAsync();

    /// <summary>Call before the first request to a volume. It waits for no change.</summary>
    public void Open(FileTree tree) => _volumes.Open(tree);

    /// <summary>Stops serving a volume. Its waiting locks are left to the next owner.</summary>
    public void Close(FileTree tree)
    {
        _volumes.Close(tree);
        _callbacks.Pending.Forget(tree.Locks);
    }

    /// <summary>Ends the callbacks. Locks stay held.</summary>
    public ValueTask DisposeAsync() => _callbacks.DisposeAsync();
}
