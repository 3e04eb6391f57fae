using System.Buffers.Binary;
using System.Net;
using Gateway.FileSystem;
using Gateway.FileSystem.Locks;
using Gateway.Telemetry.Metrics;
using Microsoft.Extensions.Logging;

namespace Gateway.Nfs.Locks;

/// <summary>The hosts that hold locks on one volume. When a host restarts, its locks are freed.</summary>
/// <remarks>
/// Each host is a row of the volume, stored before its first lock is answered. So whichever gateway is notified of the restart knows whose
/// locks they were. Threading: any.
/// <code>row: key = LockClient.Key; content = state int32 LE | address length | address | name</code>
/// </remarks>
internal sealed class ClientMonitors
{
    private readonly ByteRangeLocks _locks;
    private readonly GrantCallbacks _callbacks;
    private readonly ILogger _logger;
    private readonly Lock _gate = new();
    private readonly Dictionary<string, MonitoredClient> _clients = [];

    public ClientMonitors(MonitorList hosts, ByteRangeLocks locks, GrantCallbacks callbacks, ILogger logger)
    {
        Hosts = hosts;
        _locks = locks;
        _callbacks = callbacks;
        _logger = logger;
        foreach (var (_, content) in hosts.List())
        {
            if (TryRead(content, out var client)) _clients[client.Client.KeyText] = client;
        }
    }

    /// <summary>The rows of the hosts. Each volume has its own.</summary>
    public MonitorList Hosts { get; }

    /// <summary>The number of hosts that are known to hold locks.</summary>
    public int Count
    {
        get
        {
            lock (_gate) return _clients.Count;
        }
    }

    /// <summary>The names of the hosts that have no address, by <see cref="LockClient.KeyText"/>.</summary>
    public static Dictionary<string, string> ListNames(MonitorList hosts) => hosts.List()
        .Select(host => TryRead(host.Content, out var known) ? known.Client : null).OfType<LockClient>()
        .Where(client => client.IsKnownByName).ToDictionary(client => client.KeyText, client => TextOf(client.Name));

    /// <summary>Adds the host's known state number to locks that were stored without one. Call before the first request.</summary>
    public static ValueTask<FileStatus> NumberLocksAsync(MonitorList hosts)
    {
        var states = new Dictionary<string, int>();
        foreach (var (_, content) in hosts.List())
        {
            if (TryRead(content, out var known)) states[known.Client.KeyText] = known.State;
        }

        return hosts.NumberLocksAsync(client => states.GetValueOrDefault(Convert.ToHexString(client)));
    }

    /// <summary>Ensures that the host is known before it gets a lock. Returns the state number with which the lock is taken.</summary>
    /// <remarks>
    /// A changed state number frees nothing. It increases when a status monitor restarts although its host did not, and decreases when a
    /// host is reinstalled or restored. Only a notification reports a restart.
    /// </remarks>
    public async ValueTask<(FileStatus Status, int State)> WatchAsync(LockClient client, int state)
    {
        MonitoredClient? known;
        lock (_gate) _clients.TryGetValue(client.KeyText, out known);
        if (known is not null && (state == 0 || state == known.State)) return (FileStatus.Ok, known.State);

        var status = await Hosts.AddAsync(client.Key, Write(client, state));
        if (status == FileStatus.LockLimit && await MakeRoomAsync() == FileStatus.Ok)
            status = await Hosts.AddAsync(client.Key, Write(client, state));
        if (status == FileStatus.LockLimit)
        {
            // A lock that is not freed by a restart is better than none.
            _logger.LockClientNotMonitored(client.Address, TextOf(client.Name));
            return (FileStatus.Ok, state);
        }

        if (status != FileStatus.Ok) return (status, state);

        lock (_gate) _clients[client.KeyText] = new MonitoredClient(client, state);
        return (FileStatus.Ok, state);
    }

    /// <summary>
    /// Frees the locks that the notifying hosts took with a state number other than the one in the notification. That number is their
    /// current one, and a notification may be late or duplicated. Returns Ok even if there are no such hosts.
    /// </summary>
    /// <param name="address">The address that the notification came from.</param>
    /// <param name="name">The name that the host gives itself.</param>
    /// <param name="state">The state number of the host since its restart.</param>
    /// <param name="isPrivileged">True when the notification came from a port that only root may use.</param>
    /// <param name="isAdmitted">True when an export of the volume admits the address.</param>
    public async ValueTask<FileStatus> RestartedAsync(IPAddress address, byte[] name, int state, bool isPrivileged, bool isAdmitted)
    {
        foreach (var restarted in Find(address, name, isPrivileged).Concat(isAdmitted ? FindByName(name) : []))
        {
            var status = await ReleaseAsync(restarted.Client, state);
            if (status != FileStatus.Ok) return status;
        }

        return FileStatus.Ok;
    }

    /// <summary>Frees all locks, waiting requests and share reservations of the host, and forgets the host.</summary>
    public ValueTask<FileStatus> ReleaseAsync(LockClient client) => ReleaseAsync(client, present: 0);

    private async ValueTask<FileStatus> ReleaseAsync(LockClient client, int present)
    {
        var key = client.Key.ToArray();
        var (status, files) = await _locks.ReleaseClientAsync(key, present);
        _callbacks.Pending.Forget(key, present);
        if (files > 0) _logger.LocksOfClientFreed(client.Address, client.Name.Length == 0 ? "?" : TextOf(client.Name));
        return status == FileStatus.Ok ? await ForgetAsync(client, present) : status;
    }

    // Hosts that are permanently gone, or return with another address or name, never report that they have released their locks.
    private async ValueTask<FileStatus> MakeRoomAsync()
    {
        var status = await Hosts.RemoveIdleAsync();
        var left = Hosts.List().Select(host => Convert.ToHexString(host.Name)).ToHashSet();
        lock (_gate)
        {
            foreach (var gone in _clients.Keys.Where(known => !left.Contains(known)).ToList()) _clients.Remove(gone);
        }

        return status;
    }

    // Keeps a host that has requested locks since its restart, or is acquiring one now.
    private async ValueTask<FileStatus> ForgetAsync(LockClient client, int present)
    {
        MonitoredClient? known;
        lock (_gate)
        {
            if (!_clients.TryGetValue(client.KeyText, out known) || (present != 0 && known.State == present)) return FileStatus.Ok;
            _clients.Remove(client.KeyText);
        }

        var (status, gone) = await Hosts.RemoveIdleAsync(known.Client.Key, Write(known.Client, known.State));
        if (gone) return status;

        lock (_gate) _clients.TryAdd(client.KeyText, known);
        return status;
    }

    private static string TextOf(ReadOnlySpan<byte> name) => System.Text.Encoding.Latin1.GetString(name);

    private static bool TryRead(ReadOnlySpan<byte> content, out MonitoredClient client)
    {
        client = null!;
        if (content.Length < 5 || content[4] is not (4 or 16) || content.Length < 5 + content[4]) return false;

        var address = new IPAddress(content.Slice(5, content[4]));
        var state = BinaryPrimitives.ReadInt32LittleEndian(content);
        client = new MonitoredClient(new LockClient(address, content[(5 + content[4])..]), state);
        return true;
    }

    private static byte[] Write(LockClient client, int state)
    {
        var address = client.Address.GetAddressBytes();
        var row = new byte[5 + address.Length + client.Name.Length];
        BinaryPrimitives.WriteInt32LittleEndian(row, state);
        row[4] = (byte)address.Length;
        address.CopyTo(row, 5);
        client.Name.CopyTo(row.AsSpan(5 + address.Length));
        return row;
    }

    // A notification has the address and the name of its host, and either may have changed with the restart. If only the address is known,
    // it applies to all hosts at that address. If only the name is known, it is trusted only if exactly one host has that name and root
    // sent it.
    private List<MonitoredClient> Find(IPAddress address, byte[] name, bool isPrivileged)
    {
        lock (_gate)
        {
            var here = _clients.Values.Where(known => known.Client.Address.Equals(address)).ToList();
            var both = here.FindAll(known => known.Client.IsNamed(name));
            if (both.Count > 0) return both;
            if (here.Count > 0) return here;
            if (!isPrivileged) return [];

            var named = _clients.Values.Where(known => !known.Client.IsKnownByName && known.Client.IsNamed(name)).ToList();
            return named.Count == 1 ? named : [];
        }
    }

    // NAT changes the port too. A short name that fits several hosts frees nothing; their full names are sent as well.
    private List<MonitoredClient> FindByName(byte[] name)
    {
        lock (_gate)
        {
            var named = _clients.Values.Where(known => known.Client.IsKnownByName && known.Client.IsNamed(name)).ToList();
            return named.Count == 1 ? named : named.FindAll(known => known.Client.Name.SequenceEqual(name));
        }
    }

    private sealed record MonitoredClient(LockClient Client, int State);
}
