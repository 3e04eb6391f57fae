using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Collections.Frozen;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Access;

/// <summary>Finds the directories whose lists limit the access to an inode (ADR 56). Thread-safe.</summary>
/// <remarks>
/// Every request asks, so the answer is cached for each directory. A counter in the rows grows with each change that could alter an
/// answer. An answer is used only with rows that have its counter, so readers of different snapshots do not disturb each other.
/// <code>
/// "#limits"     0x01 | counter LE
/// </code>
/// </remarks>
internal sealed class ShareLimits
{
    private const int CachedMax = 65_536;
    private const byte Version = 1;
    private const int RowBytes = 1 + 8;

    private volatile Cache _cache = new([]);
    private volatile bool _mayExist;

    public ShareLimits(IVolumeStore store)
    {
        using var rows = store.OpenSnapshot();

        // A copy gets its first limit without a mutation.
        _mayExist = store.IsCopy || ReadCounter(rows) != 0;
    }

    /// <summary>False spares a volume that has never had a limit all lookups.</summary>
    public bool MayExist => _mayExist;

    /// <summary>0 if the volume has never had a limit.</summary>
    public static ulong ReadCounter(IRowReader rows) => !rows.TryGet(RowKeys.Limits, out var row) ? 0
        : row.Length == RowBytes && row[0] == Version ? BinaryPrimitives.ReadUInt64LittleEndian(row[1..])
        : throw new InvalidDataException("The row of the limits is malformed.");

    /// <summary>Replaces the directories of the shares. Within one that has a limit, the limits above it do not count.</summary>
    public void Share(IEnumerable<string> directories) =>
        _cache = new Cache(directories.Select(directory => "/" + string.Join('/', PathNames.Of(directory))).ToFrozenSet());

    /// <summary>Call in the mutation that gives a directory a limit, or takes it away.</summary>
    public void NoteChange(MutationContext rows)
    {
        _mayExist = true;
        NoteMove(rows);
    }

    /// <summary>Call in a mutation that gives a directory another path.</summary>
    public void NoteMove(MutationContext rows)
    {
        if (!_mayExist) return;

        Span<byte> row = stackalloc byte[RowBytes];
        row[0] = Version;
        BinaryPrimitives.WriteUInt64LittleEndian(row[1..], ReadCounter(rows) + 1);
        rows.Put(RowKeys.Limits, row);
    }

    /// <summary>Call in a mutation that has removed one of several names of a file.</summary>
    public void NoteUnlink(MutationContext rows, ulong number, ulong directory)
    {
        if (In(rows, directory) is { } chain && !NameRows.TryGetOwn(rows, number, out var newest, out _) && newest == directory)
            NameRows.PutLimit(rows, number, directory, chain.Directory);
    }

    /// <summary>The limits of an inode, which for a directory include its own. A file is where its newest or last name is.</summary>
    /// <param name="rows">Current rows.</param>
    public LimitChain? Of(IRowReader rows, ulong number, in Inode inode)
    {
        if (!_mayExist) return null;
        if (inode.IsDirectory) return In(rows, number);
        if (inode.IsStream) return InodeRows.TryGet(rows, inode.StreamOf, out var file) ? Of(rows, inode.StreamOf, file) : null;

        return NameRows.TryGetLimited(rows, number, out var directory) ? In(rows, directory)
            : Tombstone.TryGet(rows, number, out var tombstone) ? In(rows, tombstone.Directory)
            : null;
    }

    /// <summary>The limits of what is in a directory. Null if there are none.</summary>
    public LimitChain? In(IRowReader rows, ulong directory)
    {
        if (!_mayExist) return null;

        var (cache, counter) = (_cache, ReadCounter(rows));
        return cache.TryGet(directory, counter, out var known) ? known : Climb(rows, directory, cache, counter);
    }

    private static LimitChain? Climb(IRowReader rows, ulong directory, Cache cache, ulong counter)
    {
        var (passed, isWhole) = (new Stack<(ulong Number, bool Limits)>(), false);
        LimitChain? chain = null;
        foreach (var (number, inode) in Ancestors.Of(rows, directory))
        {
            if (isWhole = cache.TryGet(number, counter, out chain)) break;

            var limits = inode.Limit != ShareLimit.None;
            passed.Push((number, limits));
            if (isWhole = number == InodeId.RootInode || (limits && cache.Shares.Contains(InodePath.Of(rows, number)))) break;
        }

        foreach (var (number, limits) in passed)
        {
            if (limits) chain = new LimitChain(number, chain);

            // Above a deleted directory, other rows may know more.
            if (isWhole) cache.Put(number, counter, chain);
        }

        return chain;
    }

    private sealed class Cache(FrozenSet<string> shares)
    {
        private readonly ConcurrentDictionary<ulong, (ulong Counter, LimitChain? Chain)> _known = new();
        private int _puts;

        public FrozenSet<string> Shares => shares;

        public bool TryGet(ulong directory, ulong counter, out LimitChain? chain)
        {
            var isKnown = _known.TryGetValue(directory, out var entry) && entry.Counter == counter;
            chain = isKnown ? entry.Chain : null;
            return isKnown;
        }

        public void Put(ulong directory, ulong counter, LimitChain? chain)
        {
            if (Interlocked.Increment(ref _puts) % CachedMax == 0) _known.Clear();
            _known[directory] = (counter, chain);
        }
    }
}

/// <summary>A directory whose list is a limit, and those above it that count too.</summary>
internal sealed record LimitChain(ulong Directory, LimitChain? Outer);
