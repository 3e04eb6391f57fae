using System.Collections.Concurrent;
using System.Net;
using Gateway.FileSystem.Trees;
using Microsoft.Extensions.Logging;

namespace Gateway.Network.Addresses;

/// <summary>The service addresses that this gateway has added to its host.</summary>
/// <remarks>Any thread; one change at a time.</remarks>
internal sealed class HeldAddresses(IHostNetwork network, BackgroundLoops loops, ILogger logger)
{
    private readonly List<HeldAddress> _held = [];

    /// <summary>The recorded addresses that the kernel refused at the last attempt, with its reason.</summary>
    private readonly ConcurrentDictionary<IPAddress, string> _refused = new();

    public IReadOnlyList<ServiceAddress> Addresses
    {
        get
        {
            lock (_held) return [.. _held.Select(held => held.Address)];
        }
    }

    /// <summary>Why the kernel refused a recorded address at the last attempt; null if it did not.</summary>
    public string? RefusalOf(IPAddress address) => _refused.GetValueOrDefault(address);

    /// <exception cref="IOException">The kernel refused.</exception>
    public void Take(ServiceAddress address, FileTree tree)
    {
        var held = HeldAddress.Take(network, address, tree, loops, logger);
        lock (_held) _held.Add(held);
    }

    /// <summary>Takes the wanted addresses whose volumes are served. A refusal is logged and remembered, not thrown.</summary>
    public void TakeMissing(IEnumerable<ServiceAddress> wanted, IReadOnlyDictionary<string, FileTree> served)
    {
        var missing = wanted.Where(address => served.ContainsKey(address.Volumes[0]) && !Addresses.Any(address.IsSameAs)).ToList();
        foreach (var address in _refused.Keys.Except(missing.Select(one => one.Address))) _refused.TryRemove(address, out _);
        foreach (var address in missing)
        {
            try
            {
                Take(address, served[address.Volumes[0]]);
                _refused.TryRemove(address.Address, out _);
            }
            catch (IOException error)
            {
                if (_refused.GetValueOrDefault(address.Address) != error.Message) Log.CannotHold(logger, address.Address, error.Message);
                _refused[address.Address] = error.Message;
            }
        }
    }

    /// <inheritdoc cref="IServiceAddress.RecordConnectionsAsync"/>
    public async Task<bool> RecordConnectionsAsync(string volume)
    {
        HeldAddress[] leaving;
        lock (_held) leaving = [.. _held.Where(held => held.Address.Volumes[0] == volume)];
        return leaving.Length > 0 && (await Task.WhenAll(leaving.Select(held => held.RecordLastAsync()))).All(isRecorded => isRecorded);
    }

    public async Task ReleaseAsync(Func<ServiceAddress, bool> isReleased)
    {
        HeldAddress[] released, kept;
        lock (_held)
        {
            released = [.. _held.Where(held => isReleased(held.Address))];
            kept = [.. _held.Except(released)];
            _held.RemoveAll(released.Contains);
        }

        await Task.WhenAll(released.Select(held => held.ReleaseAsync()));

        // When the first address of a network is removed, the kernel may remove the others too (promote_secondaries, ip-sysctl).
        if (released.Length > 0) Array.ForEach(kept, held => held.Restore());
    }
}
