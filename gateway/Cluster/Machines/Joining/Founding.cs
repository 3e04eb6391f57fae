using Gateway.Cluster.Machines.Certificates;
using Gateway.Cluster.Machines.Etcd;
using Gateway.Replication.Control;
using Gateway.Replication.Links;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>
/// Turns a running <c>up</c> into the first machine of a cluster (ADR 33). The control file is in charge until the identity of the
/// machine is written, and etcd from then on. What an interrupted attempt has left is deleted by the next.
/// </summary>
/// <param name="nodes">The nodes of the process.</param>
/// <param name="restart">Stops the gateway, after which the process calls <see cref="SwitchAsync"/>.</param>
internal sealed class Founding(
    MachineDirectory directory, ClusterSecret secret, Func<IReadOnlyList<MachineNode>> nodes, Action restart, BackgroundLoops loops,
    ILoggerFactory loggers) : IInvitingMachine, IAsyncDisposable
{
    private readonly SemaphoreSlim _preparing = new(1);
    private readonly CertificateFiles _files = new(directory);
    private volatile Prepared? _prepared;

    public MachineRecord? Member => null;

    public IReadOnlyList<MachineNode> Nodes => nodes();

    public bool HasBegun => _preparing.CurrentCount == 0 || _prepared is not null;

    public async Task<(MachineRecord Machine, string Authority)> PrepareAsync(
        Func<Task<FirstMachine>> describe, CancellationToken cancellation)
    {
        await _preparing.WaitAsync(cancellation);
        try
        {
            _prepared ??= await CreateAsync(await describe(), cancellation);
            return (_prepared.Identity.Own, _files.ReadAuthority());
        }
        catch (Exception error) when (error is StartException or IOException or UnauthorizedAccessException or ControlPlaneException)
        {
            throw OperationException.Conflict(error.Message);
        }
        finally
        {
            _preparing.Release();
        }
    }

    public void Complete()
    {
        if (_prepared is not null) restart();
    }

    /// <summary>Puts etcd in charge. The gateway has stopped.</summary>
    /// <returns>The running etcd, which the caller now owns.</returns>
    /// <exception cref="ControlPlaneException">The control file is still in charge.</exception>
    /// <exception cref="IOException"><see cref="MachineDirectory.IsMember"/> says which is in charge.</exception>
    public async Task<ManagedEtcd> SwitchAsync(CancellationToken cancellation)
    {
        var (identity, etcd) = _prepared ?? throw new InvalidOperationException("No cluster was prepared.");
        await ControlMove.CopyAsync(directory.DataDirectory, etcd.Plane, cancellation);
        directory.WriteIdentity(identity);
        _prepared = null;
        return etcd;
    }

    public async ValueTask DisposeAsync()
    {
        await _preparing.WaitAsync();
        if (_prepared is { } unused) await unused.Etcd.DisposeAsync();
        _preparing.Dispose();
    }

    private async Task<Prepared> CreateAsync(FirstMachine first, CancellationToken cancellation)
    {
        EtcdProgram.Find();
        first.Place.RequireFree(Nodes[^1].Slot + 1);
        if (Directory.Exists(directory.Root) && !directory.IsMember) Directory.Delete(directory.Root, recursive: true);

        var founder = Founder.Create(directory, secret, first, Nodes, loops.Time.GetUtcNow());
        var etcd = await ManagedEtcd.FoundAsync(directory, founder.Identity, founder.StoreAsync, loops, loggers, cancellation);
        return new Prepared(founder.Identity, etcd);
    }

    private sealed record Prepared(MachineIdentity Identity, ManagedEtcd Etcd);
}
