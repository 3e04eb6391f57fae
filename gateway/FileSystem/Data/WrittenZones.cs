using System.Runtime.InteropServices;
using Gateway.FileSystem.Buffers;

namespace Gateway.FileSystem.Data;

/// <summary>Where large files got small writes since they were last merged, so that settling need not read all their extents.</summary>
/// <remarks>Any thread. It is only a hint: inline data that it misses keeps its file due, which is then searched as a whole.</remarks>
internal sealed class WrittenZones
{
    public const long ZoneBytes = 16 << 20;

    /// <summary>Of all files. Those that were removed leave their zones until this is reached.</summary>
    private const int ZonesMax = 1 << 16;

    private readonly Dictionary<InodeId, Written> _files = [];
    private int _count;

    public void Note(InodeId file, FragmentList fragments, int inlineBytes)
    {
        lock (_files)
        {
            if (_count >= ZonesMax)
            {
                _files.Clear();
                _count = 0;
            }

            ref var written = ref CollectionsMarshal.GetValueRefOrAddDefault(_files, file, out _);
            written = new Written(written.Zones ?? [], written.InlineBytes + inlineBytes);
            for (var at = 0; at < fragments.Count; at++)
            {
                if (written.Zones.Add(fragments[at].Start / ZoneBytes)) _count++;
                if (written.Zones.Add((fragments[at].End - 1) / ZoneBytes)) _count++;
            }
        }
    }

    /// <summary>The ranges to settle, in order. That is the whole file if most of its inline data was not noted here.</summary>
    public FileRegions Take(DueFile file)
    {
        long[] zones;
        lock (_files)
        {
            if (!_files.Remove(file.Inode, out var written)) return FileRegions.Whole;
            if (file.Merges) _count -= written.Zones.Count;
            else _files[file.Inode] = written with { InlineBytes = 0 };
            if (written.InlineBytes < file.InlineBytes / 2) return FileRegions.Whole;
            zones = [.. written.Zones];
        }

        // Successive zones have the same distance from their index.
        return new FileRegions(
        [
            .. zones.Order().Index().GroupBy(zone => zone.Item - zone.Index, zone => zone.Item * ZoneBytes)
                .Select(starts => (starts.First(), Math.Min(starts.Last(), long.MaxValue - ZoneBytes) + ZoneBytes)),
        ]);
    }

    private readonly record struct Written(HashSet<long> Zones, long InlineBytes);
}
