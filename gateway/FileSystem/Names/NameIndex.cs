using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;

namespace Gateway.FileSystem.Names;

/// <summary>
/// Finds names by another spelling. There are no rows for this: most clients never ask, and every create would pay for them. A
/// directory is scanned on the first lookup; later lookups scan only the entries added since.
/// </summary>
/// <remarks>
/// <para>Thread-safe. Directories are scanned outside the lock, so two concurrent lookups may both scan.</para>
/// <para>A match is checked against the rows, so removed names do no harm. They stay until the index is cleared at its limit. Cookies grow
/// and are never given to another name, so no new entry is missed.</para>
/// </remarks>
internal abstract class NameIndex(int namesMax)
{
    /// <summary>
    /// The most names in the index, of all directories together: at most 64 MiB. Further names of a larger directory are not found.
    /// </summary>
    public const int NamesMax = 1 << 20;

    /// <summary>The memory of a directory, even an empty one, counted in names.</summary>
    private const int DirectoryWeight = 16;

    private readonly Lock _sync = new();
    private readonly Dictionary<ulong, Directory> _directories = [];
    private int _weight;

    /// <summary>The oldest name of the directory that has this spelling.</summary>
    public bool TryFind(
        IRowReader rows, ulong directory, ReadOnlySpan<byte> spelling, out NameLink link, out ReadOnlyMemory<byte> name)
    {
        (link, name) = (default, default);
        if (NumberOfSpelling(spelling) is not { } number) return false;

        foreach (var cookie in Candidates(rows, directory, number))
        {
            Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
            if (!rows.TryGet(RowKeys.Two(key, RowKeys.EntryPrefix, directory, cookie), out var entry)) continue;

            var (inode, type) = InodeRows.ReadEntry(entry, out var stored);
            if (!IsSpellingOf(spelling, stored)) continue;

            link = new NameLink(inode, cookie, type);
            name = stored.ToArray();
            return true;
        }

        return false;
    }

    /// <summary>A hash of a spelling; null if no name has such a one.</summary>
    protected abstract uint? NumberOfSpelling(ReadOnlySpan<byte> spelling);

    /// <summary>The hash of the other spelling of a stored name; null if it has none.</summary>
    protected abstract uint? NumberOfName(ReadOnlySpan<byte> name);

    protected abstract bool IsSpellingOf(ReadOnlySpan<byte> spelling, ReadOnlySpan<byte> name);

    private List<ulong> Candidates(IRowReader rows, ulong directory, uint number)
    {
        while (true)
        {
            ulong from;
            int space;
            lock (_sync)
            {
                var known = _directories.GetValueOrDefault(directory);
                from = known?.End ?? FileSystemLimits.FirstEntryCookie;
                space = namesMax - (known?.Count ?? 0);
            }

            var added = Walk(rows, directory, from, space, out var end);
            lock (_sync)
            {
                if (_weight + added.Count > namesMax) Forget();
                if (!_directories.TryGetValue(directory, out var known))
                {
                    _directories.Add(directory, known = new Directory());
                    _weight += DirectoryWeight;
                }

                if (known.End == from) Add(known, added, end);

                // Otherwise the index was cleared meanwhile, or a concurrent scan ended earlier.
                if (known.End >= end) return known.Find(number);
            }
        }
    }

    private List<(uint Number, ulong Cookie)> Walk(IRowReader rows, ulong directory, ulong from, int space, out ulong end)
    {
        var found = new List<(uint, ulong)>();
        end = from;
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek(RowKeys.Two(key, RowKeys.EntryPrefix, directory, from));
            more && RowKeys.HasPrefix(cursor.Key, RowKeys.EntryPrefix, directory) && found.Count < space;
            more = cursor.MoveNext())
        {
            InodeRows.ReadEntry(cursor.Value, out var name);
            var cookie = RowKeys.SecondNumber(cursor.Key);
            if (NumberOfName(name) is { } number) found.Add((number, cookie));
            end = cookie + 1;
        }

        return found;
    }

    private void Add(Directory directory, List<(uint Number, ulong Cookie)> added, ulong end)
    {
        foreach (var (number, cookie) in added) directory.Add(number, cookie);
        directory.End = end;
        _weight += added.Count;
    }

    private void Forget()
    {
        _directories.Clear();
        _weight = 0;
    }

    /// <summary>Cookies of names by the numbers of their other spellings.</summary>
    private sealed class Directory
    {
        private readonly Dictionary<uint, ulong> _first = [];

        /// <summary>The rare names whose number collides with that of an earlier one.</summary>
        private readonly List<(uint Number, ulong Cookie)> _further = [];

        public int Count => _first.Count + _further.Count;

        /// <summary>One past the last cookie that was scanned.</summary>
        public ulong End { get; set; } = FileSystemLimits.FirstEntryCookie;

        public void Add(uint number, ulong cookie)
        {
            if (!_first.TryAdd(number, cookie)) _further.Add((number, cookie));
        }

        public List<ulong> Find(uint number)
        {
            var found = new List<ulong>();
            if (!_first.TryGetValue(number, out var first)) return found;

            found.Add(first);
            foreach (var (other, cookie) in _further)
            {
                if (other == number) found.Add(cookie);
            }

            return found;
        }
    }
}
