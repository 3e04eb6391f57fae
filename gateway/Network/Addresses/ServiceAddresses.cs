using System.Net;
using Gateway.FileSystem.Trees;
using Microsoft.Extensions.Logging;

namespace Gateway.Network.Addresses;

/// <summary>
/// Directs clients to the gateway that owns a volume: by addresses that move with the volume, and by hook programs. An address of several
/// volumes follows the first of them. So it has one place even if several gateways own its volumes.
/// </summary>
/// <remarks>Any thread; one call at a time for a volume.</remarks>
internal sealed class ServiceAddresses : IServiceAddress, IAsyncDisposable
{
    private readonly ServiceAddressOptions _options;
    private readonly IPAddress _own;
    private readonly IHostNetwork _network;
    private readonly Func<string, FileTree?> _find;
    private readonly AddressLocator _locator;
    private readonly VolumeHooks _hooks;
    private readonly SemaphoreSlim _gate = new(1);
    private readonly HeldAddresses _held;

    /// <summary>The volumes whose clients come to this gateway. Changes while <see cref="_gate"/> is held.</summary>
    private readonly Dictionary<string, FileTree> _taken = [];

    private volatile AddressPlan _plan;

    /// <param name="gateway">The name of this gateway, for the programs.</param>
    /// <param name="own">The address of volumes without a service address, for the programs.</param>
    /// <param name="find">Finds the files of a volume that is served here.</param>
    /// <param name="loops">With the boot-time clock.</param>
    public ServiceAddresses(
        ServiceAddressOptions options,
        string gateway,
        IPAddress own,
        IHostNetwork network,
        Func<string, FileTree?> find,
        BackgroundLoops loops,
        ILogger logger)
    {
        (_options, _own, _network, _find) = (options, own, network, find);
        _locator = new AddressLocator(network, logger);
        _held = new HeldAddresses(network, loops, logger);
        _hooks = new VolumeHooks(options.OnAcquire, options.OnRelease, gateway, loops.Time, logger);
        _plan = AddressPlan.Empty with { Given = options.Addresses, Services = options.Services };
    }

    public IHostNetwork Network => _network;

    /// <inheritdoc/>
    public AddressPlan Plan => _plan;

    /// <summary>The addresses that this gateway has now.</summary>
    public IReadOnlyList<ServiceAddress> Held => _held.Addresses;

    /// <summary>Where this gateway puts a recorded address, or why it cannot; null if the address is not recorded.</summary>
    public AddressSite? SiteOf(IPAddress address) =>
        _held.RefusalOf(address) is { } reason ? AddressSite.Refused(reason) : _plan.Sites.GetValueOrDefault(address);

    /// <summary>
    /// Finds the device of each recorded address again, and adds and removes addresses to match. Unlike one of the options, a recorded
    /// address that cannot be added does not keep its volume from being served (ADR 38).
    /// </summary>
    /// <param name="listen">The address that the gateway listens on now.</param>
    public async Task FollowAsync(ServiceAddressRecord record, IPAddress listen)
    {
        var sites = _locator.Locate(record, listen, _plan);
        await _gate.WaitAsync();
        try
        {
            _locator.LogNewProblems(sites, _plan);
            _plan = _plan with { Record = record, Sites = sites };
            List<ServiceAddress> wanted = [.. _options.Addresses, .. _plan.Located()];
            await _held.ReleaseAsync(address => !wanted.Exists(address.IsSameAs));
            TakeRecorded();
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <inheritdoc/>
    public async Task TakeAsync(string volume, CancellationToken cancellation)
    {
        await _gate.WaitAsync(cancellation);
        try
        {
            var tree = _find(volume) ?? throw new StartException($"volume {volume} is not served");
            foreach (var address in _options.Addresses.Where(address => address.Volumes[0] == volume))
            {
                if (!Held.Contains(address)) _held.Take(address, tree);
            }

            _taken[volume] = tree;
            TakeRecorded();
        }
        catch (IOException refused)
        {
            await ReleaseHeldAsync(volume);
            throw new StartException(refused.Message, refused);
        }
        finally
        {
            _gate.Release();
        }

        _hooks.Acquired(volume, AddressOf(volume));
    }

    /// <inheritdoc/>
    public async Task<bool> RecordConnectionsAsync(string volume)
    {
        await _gate.WaitAsync();
        try
        {
            return await _held.RecordConnectionsAsync(volume);
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <inheritdoc/>
    public async Task ReleaseAsync(string volume, CancellationToken cancellation)
    {
        // Not cancelled when the caller gives up, because this gateway must not keep the address of a volume that it has lost.
        await _gate.WaitAsync(CancellationToken.None);
        try
        {
            await ReleaseHeldAsync(volume);
        }
        finally
        {
            _gate.Release();
        }

        _hooks.Released(volume, AddressOf(volume));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var volume in Held.Select(address => address.Volumes[0]).Distinct()) await ReleaseAsync(volume, CancellationToken.None);
        await _hooks.DisposeAsync();
        _gate.Dispose();
    }

    private void TakeRecorded() => _held.TakeMissing(_plan.Located(), _taken);

    private Task ReleaseHeldAsync(string volume)
    {
        _taken.Remove(volume);
        return _held.ReleaseAsync(address => address.Volumes[0] == volume);
    }

    private IPAddress AddressOf(string volume) =>
        _options.Addresses.FirstOrDefault(address => address.Volumes.Contains(volume))?.Address ?? _own;
}
