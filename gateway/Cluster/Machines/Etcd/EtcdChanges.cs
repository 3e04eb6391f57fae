using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Cluster.Machines.Etcd;

/// <summary>Wakes <see cref="EtcdMembership"/> when the machines, the owners of volumes or the notes change.</summary>
internal sealed class EtcdChanges : IAsyncDisposable
{
    private readonly ControlWatch[] _watches;
    private readonly SemaphoreSlim _wake = new(0);
    private volatile ControlView? _lastNotes;

    public EtcdChanges(IControlPlane values, IControlPlane notes, BackgroundLoops loops)
    {
        _watches = [Watch(values, MachineRecord.Prefix), Watch(values, LeaderDuties.OwnersPrefix), Watch(notes, "")];

        ControlWatch Watch(IControlPlane control, string prefix) => new(control, prefix, WakeAsync, loops, NullLogger.Instance);
    }

    /// <summary>The last successor that the notes have named; null for none.</summary>
    public EtcdMemory? Successor => _lastNotes is { } notes ? EtcdNotes.Of(notes).Successor : null;

    /// <summary>False if the time is over without a change.</summary>
    public Task<bool> WaitAsync(TimeSpan timeout, CancellationToken cancellation) => _wake.WaitAsync(timeout, cancellation);

    public async ValueTask DisposeAsync()
    {
        foreach (var watch in _watches) await watch.DisposeAsync();
        _wake.Dispose();
    }

    private Task WakeAsync(ControlView view, CancellationToken cancellation)
    {
        // The first machine that yields may end the quorum, and with it the surveys of the others.
        if (view.Values.ContainsKey(EtcdNotes.SuccessorKey)) _lastNotes = view;
        if (_wake.CurrentCount == 0) _wake.Release();
        return Task.CompletedTask;
    }
}
