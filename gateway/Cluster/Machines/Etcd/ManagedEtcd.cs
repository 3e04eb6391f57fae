using Gateway.Replication.Control;
using Gateway.Replication.Control.Etcd;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Cluster.Machines.Etcd;

/// <summary>
/// The etcd that the machines of a cluster keep themselves (ADR 34), as a part of one machine's process: its member, if it has a place,
/// and its client.
/// </summary>
/// <remarks>Any thread. The caller keeps other processes out of the data directory.</remarks>
internal sealed class ManagedEtcd : IAsyncDisposable
{
    /// <summary>How long a start waits for a quorum, so that an ordinary one logs no warning about the control plane.</summary>
    private static readonly TimeSpan StartPatience = TimeSpan.FromSeconds(2);

    private readonly TimeProvider _time;
    private readonly EtcdChild _child;
    private readonly EtcdControlPlane _client;
    private readonly EtcdSurveyor _surveyor;
    private readonly EtcdMembership _membership;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _upkeep;

    private ManagedEtcd(EtcdSite site, EtcdMemory memory, EtcdChild child, EtcdControlPlane client, ILogger logger)
    {
        (_time, _child, _client, _surveyor) = (site.Time, child, client, new EtcdSurveyor(site));
        _membership = new EtcdMembership(site, memory, child, client, _surveyor, logger);
        _upkeep = new EtcdUpkeep(site, _surveyor, client, logger).RunAsync(_membership, _stopping.Token);
    }

    /// <summary>Valid until this object is disposed.</summary>
    public IControlPlane Plane => _client;

    /// <summary>As of a few seconds ago.</summary>
    public EtcdReport Report => _membership.Report;

    /// <inheritdoc cref="EtcdChild.Problem"/>
    public string? Problem => _child.Problem;

    /// <summary>Completes if the process must end, above all because the cluster was recovered on another machine.</summary>
    public Task<Exception> Failure => _membership.Failure;

    /// <summary>Starts the member, if this machine has one. Returns without a quorum too.</summary>
    /// <exception cref="StartException">etcd is not installed, or a file cannot be read.</exception>
    public static Task<ManagedEtcd> StartAsync(
        MachineDirectory directory, MachineIdentity identity, BackgroundLoops loops, ILoggerFactory loggers, CancellationToken stop) =>
        StartAsync(new EtcdSite(directory, identity, loops), loggers, stop);

    /// <inheritdoc cref="StartAsync(MachineDirectory, MachineIdentity, BackgroundLoops, ILoggerFactory, CancellationToken)"/>
    public static async Task<ManagedEtcd> StartAsync(EtcdSite site, ILoggerFactory loggers, CancellationToken stop)
    {
        var memory = site.Recall();
        if (memory.IsFounding) throw new StartException("the recovery of this machine was interrupted: run nasgate recover again");

        var logger = loggers.CreateLogger<ManagedEtcd>();
        site.FindProgram();
        var child = new EtcdChild(site, logger);
        var client = Open(site, memory, loggers.CreateLogger<EtcdControlPlane>());
        if (site.Files.HasData) child.Resume();
        var etcd = new ManagedEtcd(site, memory, child, client, logger);
        await Task.WhenAny(etcd._membership.Found, Task.Delay(StartPatience, site.Time, stop));
        return etcd;
    }

    /// <summary>
    /// Creates a new etcd with this machine as its only member. Earlier data is set aside. If this is interrupted, it must be repeated
    /// before the machine can start.
    /// </summary>
    /// <param name="identity">Its peers are told to stop if they still run an earlier etcd.</param>
    /// <param name="fill">Writes all values, including the record of this machine.</param>
    /// <exception cref="StartException">etcd is not installed, or does not start.</exception>
    public static Task<ManagedEtcd> FoundAsync(
        MachineDirectory directory,
        MachineIdentity identity,
        Func<IControlPlane, CancellationToken, Task> fill,
        BackgroundLoops loops,
        ILoggerFactory loggers,
        CancellationToken stop) => FoundAsync(new EtcdSite(directory, identity, loops), fill, loggers, stop);

    /// <summary>As the other overload.</summary>
    public static async Task<ManagedEtcd> FoundAsync(
        EtcdSite site, Func<IControlPlane, CancellationToken, Task> fill, ILoggerFactory loggers, CancellationToken stop)
    {
        var logger = loggers.CreateLogger<ManagedEtcd>();
        site.FindProgram();
        var child = new EtcdChild(site, logger);
        try
        {
            var memory = await EtcdFounding.RunAsync(site, child, fill, stop);
            var etcd = new ManagedEtcd(site, memory, child, Open(site, memory, loggers.CreateLogger<EtcdControlPlane>()), logger);
            await Task.WhenAny(etcd._membership.Found, Task.Delay(StartPatience, site.Time, stop));
            return etcd;
        }
        catch
        {
            await child.DisposeAsync();
            throw;
        }
    }

    /// <summary>A client for a command. It starts no member, and changes no file.</summary>
    /// <exception cref="StartException">A file cannot be read.</exception>
    public static EtcdControlPlane Connect(MachineDirectory directory, MachineIdentity identity, TimeProvider time)
    {
        var site = new EtcdSite(directory, identity, new BackgroundLoops(time));
        return Open(site, site.Recall(), NullLogger.Instance);
    }

    /// <summary>Asks all members now, and waits for an election that is under way.</summary>
    /// <exception cref="StartException">The record of a machine cannot be read.</exception>
    public async Task<EtcdReport> ReportAsync(CancellationToken cancellation) => (await SurveyAsync(cancellation)).Report;

    /// <inheritdoc cref="EtcdAdministration.ClusterVersionAsync"/>
    /// <exception cref="ControlPlaneException">etcd has no quorum.</exception>
    public async Task<Version?> ClusterVersionAsync(CancellationToken cancellation)
    {
        var (survey, _) = await SurveyAsync(cancellation);
        var source = survey?.Source ?? throw new ControlPlaneException("etcd has no majority");
        return await _surveyor.At(source).ClusterVersionAsync(cancellation);
    }

    /// <summary>Moves the leader away, then stops the member. It keeps its place.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_stopping.IsCancellationRequested) return;

        await _stopping.CancelAsync();
        try
        {
            await _membership.DisposeAsync();
            await _upkeep;
        }
        finally
        {
            _surveyor.Dispose();
            _client.Dispose();
            await _child.DisposeAsync();
            _stopping.Dispose();
        }
    }

    private static EtcdControlPlane Open(EtcdSite site, EtcdMemory memory, ILogger logger)
    {
        try
        {
            return new EtcdControlPlane(site.ClientOptions(site.EndpointsOf(memory.Machines)), site.Identity.Cluster, site.Time, logger);
        }
        catch (ControlPlaneException error)
        {
            throw new StartException(error.Message, error);
        }
    }

    private Task<(EtcdSurvey? Survey, EtcdReport Report)> SurveyAsync(CancellationToken cancellation) => Election.WaitOutAsync(
        () => _surveyor.TakeAsync(_membership.Memory, cancellation), taken => taken.Report, _time, cancellation);
}
