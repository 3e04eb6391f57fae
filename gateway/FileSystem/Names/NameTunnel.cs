using System.Text;

namespace Gateway.FileSystem.Names;

/// <summary>
/// File name tunneling: remembers the names that files have just lost. Many programs save by removing or renaming a file, and giving its
/// name to a new one. The new file gets the creation time of the old one, and its long name if the program knows only the short one
/// (MS-FSA 2.1.5.1.1, TunnelCacheList).
/// </summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class NameTunnel(TimeProvider clock)
{
    /// <summary>More files than users save within <see cref="TimeMax"/>.</summary>
    public const int NamesMax = 1024;

    /// <summary>As in NTFS.</summary>
    public static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(15);

    private readonly Lock _sync = new();
    private readonly Queue<Entry> _byAge = new();
    private readonly Dictionary<Key, Entry> _byName = [];

    /// <summary>Call when a file loses its name.</summary>
    public void Keep(InodeId directory, byte[] name, Timestamp birthTime)
    {
        var shortName = ShortName.Of(name) is { } text ? Key.Of(directory, Encoding.ASCII.GetBytes(text)) : (Key?)null;
        var entry = new Entry(Key.Of(directory, name), shortName, name, birthTime, clock.GetTimestamp());
        lock (_sync)
        {
            Expire();
            if (_byAge.Count == NamesMax) Forget(_byAge.Dequeue());
            _byAge.Enqueue(entry);
            _byName[entry.Long] = entry;
            if (shortName is { } key) _byName[key] = entry;
        }
    }

    /// <summary>
    /// The name and the creation time for a file that asks for this name. They are returned only once. The name differs from the requested
    /// one only if that is a short name.
    /// </summary>
    public bool TryTake(InodeId directory, ReadOnlyMemory<byte> name, out (ReadOnlyMemory<byte> Name, Timestamp BirthTime) former)
    {
        former = default;
        lock (_sync)
        {
            Expire();
            if (_byName.Count == 0) return false;

            var key = Key.Of(directory, name.Span);
            if (!_byName.TryGetValue(key, out var entry)) return false;

            Forget(entry);
            former = (key == entry.Long ? name : entry.Name, entry.BirthTime);
            return true;
        }
    }

    private void Expire()
    {
        while (_byAge.TryPeek(out var oldest) && clock.GetElapsedTime(oldest.Since) > TimeMax) Forget(_byAge.Dequeue());
    }

    private void Forget(Entry entry)
    {
        Forget(entry.Long, entry);
        if (entry.Short is { } key) Forget(key, entry);
    }

    /// <summary>A later entry may have the name by now.</summary>
    private void Forget(Key key, Entry entry)
    {
        if (ReferenceEquals(_byName.GetValueOrDefault(key), entry)) _byName.Remove(key);
    }

    private readonly record struct Key(InodeId Directory, string Folded)
    {
        public static Key Of(InodeId directory, ReadOnlySpan<byte> name) =>
            new(directory, Encoding.Latin1.GetString(CaseFolding.Fold(name, stackalloc byte[CaseFolding.FoldedBytesMax])));
    }

    private sealed record Entry(Key Long, Key? Short, byte[] Name, Timestamp BirthTime, long Since);
}
