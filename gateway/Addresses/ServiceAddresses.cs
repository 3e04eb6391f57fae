using System.Net;
using Gateway.FileSystem.Trees;
using Microsoft.Extensions.Logging;

namespace Gateway.Addresses;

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
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly VolumeHooks _hooks;
    private readonly SemaphoreSlim _gate = new(1);
    private readonly List<HeldAddress> _held = [];

    /// <param name="gateway">The name of this gateway, for the programs.</param>
    /// <param name="own">The address of volumes without a service address, for the programs.</param>
    /// <param name="find">Finds the files of a volume that is served here.</param>
    /// <param name="time">The boot-time clock.</param>
    public ServiceAddresses(
        ServiceAddressOptions options,
        string gateway,
        IPAddress own,
        IHostNetwork network,
        Func<string, FileTree?> find,
        TimeProvider time,
        ILogger logger)
    {
        (_options, _own, _network, _find, _time, _logger) = (options, own, network, find, time, logger);
        _hooks = new VolumeHooks(options.OnAcquire, options.OnRelease, gateway, time, logger);
    }

    /// <summary>The addresses that this gateway has now.</summary>
    public IReadOnlyList<ServiceAddress> Held
    {
        get
        {
            lock (_held) return [.. _held.Select(held => held.Address)];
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
                if (Held.Contains(address)) continue;
                var held = HeldAddress.Take(_network, address, tree, _time, _logger);
                lock (_held) _held.Add(held);
            }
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

    private async Task ReleaseHeldAsync(string volume)
    {
        HeldAddress[] released, kept;
        lock (_held)
        {
            released = [.. _held.Where(held => held.Address.Volumes[0] == volume)];
            kept = [.. _held.Except(released)];
            _held.RemoveAll(released.Contains);
        }

        await Task.WhenAll(released.Select(held => held.ReleaseAsync()));

        // When the first address of a network is removed, the kernel may remove the others too (promote_secondaries, ip-sysctl).
        if (released.Length > 0) Array.ForEach(kept, held => held.Restore());
    }

    private IPAddress AddressOf(string volume) =>
        _options.Addresses.FirstOrDefault(address => address.Volumes.Contains(volume))?.Address ?? _own;
}
