using System.Diagnostics.CodeAnalysis;
using Gateway.FileSystem;
using Gateway.FileSystem.Services;
using Gateway.FileSystem.Trees;
using Microsoft.Extensions.Logging;

namespace Gateway.Network.Addresses;

/// <summary>
/// A service address that this gateway holds. The kernel gives it a short lifetime. The gateway renews it only while the volume is known to
/// be owned here (quorum-protocol.md §5.1). So a gateway that hangs, is stopped or is cut off loses the address automatically.
/// </summary>
/// <remarks><see cref="ServiceAddresses"/> takes and releases it, once each. In between it runs its own loops.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "ReleaseAsync disposes them.")]
internal sealed class HeldAddress
{
    public static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(6);
    public static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan ConfirmationTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RecordingInterval = TimeSpan.FromSeconds(1);

    /// <summary>The connections of the previous owner stay recorded until its clients have been notified.</summary>
    private static readonly TimeSpan RecordingDelay = TimeSpan.FromSeconds(3);

    /// <summary>
    /// The times of the announcements, counted from when the address is acquired. Neighbours ignore an announcement within a second of
    /// another one. An owner that hangs answers for the address until its kernel removes it, so the last announcement comes after that.
    /// </summary>
    private static readonly TimeSpan[] Announcements =
        [.. new[] { 0.2, 0.5, 1, 2, 4, 7.5 }.Select(seconds => TimeSpan.FromSeconds(seconds))];

    private static readonly TimeSpan TicklingMax = TimeSpan.FromSeconds(2);

    private readonly IHostNetwork _network;
    private readonly FileTree _tree;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _released = new();
    private readonly HashSet<ClientConnection> _recorded;
    private readonly TaskCompletionSource _leaving = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly BackgroundLoop _renewal;
    private Task _announcing = Task.CompletedTask;
    private Task _recording = Task.CompletedTask;
    private bool _suppressesRefusals;
    private Task<bool>? _confirmation;
    private long _renewed;
    private string _trouble = "";

    private HeldAddress(IHostNetwork network, ServiceAddress address, FileTree tree, BackgroundLoops loops, ILogger logger)
    {
        (_network, Address, _tree, _time, _logger) = (network, address, tree, loops.Time, logger);
        _renewal = new BackgroundLoop($"renew the service address {address.Address}", loops, logger) { Retries = false };
        _recorded = [.. tree.Connections.List()
            .Select(name => ClientConnection.Read(name))
            .Where(connection => connection.Service.Address.Equals(address.Address))];
    }

    public ServiceAddress Address { get; }

    /// <summary>Adds the address to this host, and notifies the neighbours and the clients of the previous owner.</summary>
    /// <exception cref="IOException">The address cannot be added.</exception>
    public static HeldAddress Take(IHostNetwork network, ServiceAddress address, FileTree tree, BackgroundLoops loops, ILogger logger)
    {
        var held = new HeldAddress(network, address, tree, loops, logger);
        held.Put();
        Log.AddressTaken(logger, address, held._recorded.Count);
        held.TryDo(() => network.DiscardClosedConnections(address.Address));
        ClientConnection[] before = [.. held._recorded];
        held.NotifyClients(before);
        held._recording = held.LoopAsync(held.RecordAsync);
        held._renewal.Start(RenewalInterval, held.RenewAsync, delay: Timeout.InfiniteTimeSpan);
        held._announcing = held.LoopAsync(() => held.AnnounceAsync(before));

        // Last, because clients need not wait for it, and the kernel may have to load modules.
        held._suppressesRefusals = held.TryDo(() => network.SuppressRefusals(address.Address));
        return held;
    }

    /// <summary>Records the connections once more, and ends the recording. True if all of them are recorded in time.</summary>
    public async Task<bool> RecordLastAsync()
    {
        _leaving.TrySetResult();
        var recording = _recording;
        IReadOnlyList<ClientConnection> present = [];
        if (!TryDo(() => present = _network.ConnectionsTo(Address.Address))) return false;

        // Removes none, because those of the previous owner may not have been reset yet.
        _recording = LoopAsync(async () =>
        {
            await recording;
            await RecordAsync([.. _recorded, .. present]);
        });
        await _recording.WaitAsync(ConfirmationTimeout, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _recording.IsCompletedSuccessfully && _recorded.IsSupersetOf(present);
    }

    /// <summary>
    /// Adds the address again if it is gone. The kernel may have removed it together with another address of the same network.
    /// </summary>
    public void Restore()
    {
        if (_released.IsCancellationRequested) return;
        TryDo(Put);
    }

    /// <summary>Removes the address. If that fails, the kernel removes it at the end of its lifetime.</summary>
    public async Task ReleaseAsync()
    {
        await _renewal.DisposeAsync();
        await _released.CancelAsync();
        await Task.WhenAll(_announcing, _recording);
        _released.Dispose();
        if (TryDo(() => _network.Remove(Address)) && _suppressesRefusals) TryDo(() => _network.AllowRefusals(Address.Address));
        Log.AddressReleased(_logger, Address);
    }

    private void Put()
    {
        _network.Put(Address, Lifetime);
        _renewed = _time.GetTimestamp();
    }

    private async Task LoopAsync(Func<Task> loop)
    {
        try
        {
            await loop();
        }
        catch (OperationCanceledException) when (_released.IsCancellationRequested)
        {
            // Released.
        }
    }

    private async Task RenewAsync(CancellationToken stop)
    {
        if (!await IsOwnedAsync(stop)) throw new IOException("it is not confirmed that this gateway owns its volume");

        var wasGone = _time.GetElapsedTime(_renewed) >= Lifetime;
        Put();
        if (wasGone) NotifyClients([]);
    }

    // Runs one check at a time, because checks would pile up while the volume hangs. A late result is ignored: it shows who owned the
    // volume then, not now.
    private async Task<bool> IsOwnedAsync(CancellationToken stop)
    {
        var isNew = _confirmation is null;
        var began = _time.GetTimestamp();
        _confirmation ??= _tree.ConfirmOwnedAsync(_released.Token).AsTask();
        await ((Task)_confirmation).WaitAsync(ConfirmationTimeout, _time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stop.ThrowIfCancellationRequested();
        if (_confirmation is not { IsCompleted: true } ended) return false;

        _confirmation = null;
        return await ended && isNew && _time.GetElapsedTime(began) <= ConfirmationTimeout;
    }

    private async Task AnnounceAsync(ClientConnection[] before)
    {
        var passed = TimeSpan.Zero;
        foreach (var due in Announcements)
        {
            await Task.Delay(due - passed, _time, _released.Token);
            passed = due;
            NotifyClients(due <= TicklingMax ? before : []);
        }
    }

    private void NotifyClients(ClientConnection[] before)
    {
        TryDo(() => _network.Announce(Address));
        if (before.Length > 0) TryDo(() => _network.Tickle(Gone(before)));
    }

    private ClientConnection[] Gone(ClientConnection[] before) => [.. before.Except(_network.ConnectionsTo(Address.Address))];

    private async Task RecordAsync()
    {
        for (var delay = RecordingDelay; ; delay = RecordingInterval)
        {
            await _leaving.Task.WaitAsync(delay, _time, _released.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (_leaving.Task.IsCompleted || _released.IsCancellationRequested) return;

            IReadOnlyList<ClientConnection> present = [];
            if (TryDo(() => present = _network.ConnectionsTo(Address.Address))) await RecordAsync([.. present]);
        }
    }

    // Keeps the connections that are already recorded. So the connections that do not fit are the same each time, and cause no changes.
    private async Task RecordAsync(HashSet<ClientConnection> present)
    {
        var removed = _recorded.Except(present).ToList();
        var space = ConnectionList.ConnectionsMax - _recorded.Count + removed.Count;
        var added = present.Except(_recorded).Take(space).ToList();
        foreach (var less in removed.Chunk(ConnectionList.ChangesMax))
        {
            if (!await ChangeAsync([], less)) return;
            _recorded.ExceptWith(less);
        }

        foreach (var more in added.Chunk(ConnectionList.ChangesMax))
        {
            if (!await ChangeAsync(more, [])) return;
            _recorded.UnionWith(more);
        }

        if (removed.Count + added.Count > 0) Log.ConnectionsRecorded(_logger, _recorded.Count, Address.Address);
    }

    private async Task<bool> ChangeAsync(ClientConnection[] added, ClientConnection[] removed)
    {
        var change = _tree.Connections.ChangeAsync(
            [.. added.Select(one => one.Write())], [.. removed.Select(one => one.Write())], _released.Token);
        return await change.AsTask().WaitAsync(_released.Token) == FileStatus.Ok;
    }

    private bool TryDo(Action order)
    {
        try
        {
            order();
            _trouble = "";
            return true;
        }
        catch (IOException error)
        {
            if (error.Message != _trouble) Log.AddressTrouble(_logger, Address, error.Message);
            _trouble = error.Message;
            return false;
        }
    }
}
