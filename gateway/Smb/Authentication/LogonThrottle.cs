using System.Net;
using System.Net.Sockets;

namespace Gateway.Smb.Authentication;

/// <summary>
/// Slows down password guessing. After a few failures, attempts for one user from one address are serialized with an increasing delay, as
/// are all attempts from an address with many failures. Other clients are not delayed.
/// </summary>
/// <remarks>
/// Names are counted whether or not the user exists, so the delay reveals nothing. The table is bounded: the oldest failures are evicted.
/// Threading: any.
/// </remarks>
internal sealed class LogonThrottle(TimeProvider time)
{
    public const int EntriesMax = 4096;

    private const int FreeFailuresOfUser = 3;
    private const int FreeFailuresOfAddress = 30;

    /// <summary>Attempts that would have to wait longer are refused at once, so that few wait at a time.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(6);

    /// <summary>The delay that Windows imposes between failed attempts of one client.</summary>
    private static readonly TimeSpan DelayMax = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan DelayMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MemoryOfFailures = TimeSpan.FromMinutes(10);

    private readonly Lock _gate = new();
    private readonly Dictionary<(string User, IPAddress Address), Entry> _users = new(new KeyComparer());
    private readonly Dictionary<IPAddress, Entry> _addresses = [];

    public int Entries
    {
        get
        {
            lock (_gate) return _users.Count + _addresses.Count;
        }
    }

    /// <summary>The delay before an attempt is checked; null if it is refused.</summary>
    public TimeSpan? Reserve(string user, IPAddress address)
    {
        var network = Network(address);
        var now = time.GetTimestamp();
        lock (_gate)
        {
            var ofUser = Find(_users, (user, network), now);
            var ofAddress = Find(_addresses, network, now);
            var wait = Max(WaitOf(ofUser, now), WaitOf(ofAddress, now));
            if (wait > WaitMax) return null;

            Occupy(ofUser, FreeFailuresOfUser, now, wait);
            Occupy(ofAddress, FreeFailuresOfAddress, now, wait);
            return wait;
        }
    }

    /// <summary>Counts a failure. True if it should be logged: the first, second, fourth, … of its kind.</summary>
    public bool Failed(string user, IPAddress address)
    {
        var network = Network(address);
        var now = time.GetTimestamp();
        lock (_gate)
        {
            var ofUser = Count(_users, (user, network), FreeFailuresOfUser, now);
            var ofAddress = Count(_addresses, network, FreeFailuresOfAddress, now);
            return int.IsPow2(ofUser) && (ofAddress <= FreeFailuresOfAddress || int.IsPow2(ofAddress));
        }
    }

    /// <summary>
    /// Resets the failures of the user but not of the address. Otherwise one valid account would allow unlimited guesses.
    /// </summary>
    public void Succeeded(string user, IPAddress address)
    {
        lock (_gate) _users.Remove((user, Network(address)));
    }

    private Entry? Find<TKey>(Dictionary<TKey, Entry> entries, TKey key, long now)
        where TKey : notnull
    {
        if (!entries.TryGetValue(key, out var entry)) return null;
        if (time.GetElapsedTime(entry.Latest, now) <= MemoryOfFailures) return entry;

        entries.Remove(key);
        return null;
    }

    private int Count<TKey>(Dictionary<TKey, Entry> entries, TKey key, int free, long now)
        where TKey : notnull
    {
        var entry = Find(entries, key, now);
        if (entry is null)
        {
            if (entries.Count >= EntriesMax) EvictOldest(entries);
            entries[key] = entry = new Entry { Free = now };
        }

        entry.Failures = Math.Min(entry.Failures + 1, int.MaxValue - 1);
        entry.Latest = now;
        var earliest = now + Ticks(Delay(entry.Failures, free));
        entry.Free = Math.Max(entry.Free, earliest);
        return entry.Failures;
    }

    // Many at once, so that a flood of failures does not scan the table for each of them while all logons wait for the lock.
    private static void EvictOldest<TKey>(Dictionary<TKey, Entry> entries)
        where TKey : notnull
    {
        foreach (var (key, _) in entries.OrderBy(pair => pair.Value.Latest).Take(EntriesMax / 16).ToList()) entries.Remove(key);
    }

    // Queues the next attempt behind this one, if this entry's failures cause the delay.
    private void Occupy(Entry? entry, int free, long now, TimeSpan wait)
    {
        if (entry is null || Delay(entry.Failures, free) is not { Ticks: > 0 } delay) return;

        entry.Free = Math.Max(entry.Free, now + Ticks(wait + delay));
    }

    private TimeSpan WaitOf(Entry? entry, long now) =>
        entry is null || entry.Free <= now ? TimeSpan.Zero : time.GetElapsedTime(now, entry.Free);

    private long Ticks(TimeSpan span) => (long)(span.TotalSeconds * time.TimestampFrequency);

    private static TimeSpan Delay(int failures, int free)
    {
        var over = failures - free;
        return over <= 0 ? TimeSpan.Zero : Min(DelayMin * (1 << Math.Min(over, 10)), DelayMax);
    }

    private static TimeSpan Max(TimeSpan a, TimeSpan b) => a > b ? a : b;

    private static TimeSpan Min(TimeSpan a, TimeSpan b) => a < b ? a : b;

    // A host with one IPv6 address has 2^64 of them.
    private static IPAddress Network(IPAddress address)
    {
        if (address.IsIPv4MappedToIPv6) return address.MapToIPv4();
        if (address.AddressFamily != AddressFamily.InterNetworkV6) return address;

        Span<byte> bytes = stackalloc byte[16];
        address.TryWriteBytes(bytes, out _);
        bytes[8..].Clear();
        return new IPAddress(bytes);
    }

    private sealed class Entry
    {
        public int Failures { get; set; }

        /// <summary>The time of the latest failure.</summary>
        public long Latest { get; set; }

        /// <summary>The earliest time at which the next attempt is checked.</summary>
        public long Free { get; set; }
    }

    private sealed class KeyComparer : IEqualityComparer<(string User, IPAddress Address)>
    {
        public bool Equals((string User, IPAddress Address) x, (string User, IPAddress Address) y) =>
            x.Address.Equals(y.Address) && StringComparer.OrdinalIgnoreCase.Equals(x.User, y.User);

        public int GetHashCode((string User, IPAddress Address) key) =>
            HashCode.Combine(StringComparer.OrdinalIgnoreCase.GetHashCode(key.User), key.Address);
    }
}
