using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.FileSystem.History;

/// <summary>Leaves out the names of files without history, whose content may be gone (<see cref="ExclusionRows"/>).</summary>
internal sealed class WindowView(IHistoryView rows) : IHistoryView
{
    /// <summary>Takes over the view.</summary>
    public static IHistoryView Of(IHistoryView rows) => ExclusionRows.AreUsed(rows) ? new WindowView(rows) : rows;

    /// <summary>True if a file had no history at the end of a moment, which is not before that of the view.</summary>
    public static bool WasExcluded(IHistoryView rows, ulong file, uint moment) => ExclusionRows.Covers(new LaterRows(rows, moment), file);

    public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        if (!rows.TryGet(key, out value)) return false;
        if (FindFile(key, value) is not { } file) return true;

        // The check reads other rows, which ends the life of the value.
        value = default;
        return !ExclusionRows.Covers(rows, file) && rows.TryGet(key, out value);
    }

    public IRowCursor OpenCursor() => new Cursor(rows);

    public IReadOnlyList<GoneRow> FindGone(ReadOnlySpan<byte> prefix, int countMax, Predicate<GoneRow>? isWanted = null) => rows.FindGone(
        prefix, countMax,
        row => (FindFile(row.Key, row.Value) is not { } file || !WasExcluded(rows, file, row.Gone - 1)) && isWanted?.Invoke(row) != false);

    public bool TryGet(ReadOnlySpan<byte> key, uint later, out ReadOnlySpan<byte> value) => rows.TryGet(key, later, out value);

    public uint? FindChange(ReadOnlySpan<byte> key) => rows.FindChange(key);

    public void VisitOldValues(ReadOnlySpan<byte> prefix, OldValueVisitor visit) => rows.VisitOldValues(prefix, visit);

    public void Dispose() => rows.Dispose();

    // Null unless the row gives a name to a regular file.
    private static ulong? FindFile(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        NameRows.IsName(key[0]) && NameRows.ReadTarget(value) is (var number, InodeType.File) ? number : null;

    private sealed class Cursor(IHistoryView rows) : IRowCursor
    {
        private readonly IRowCursor _inner = rows.OpenCursor();
        private (byte Kind, ulong Directory) _sought;

        public ReadOnlySpan<byte> Key => _inner.Key;

        public ReadOnlySpan<byte> Value => _inner.Value;

        public bool Seek(ReadOnlySpan<byte> key)
        {
            _sought = key.Length < RowKeys.OneNumberBytes ? default : (key[0], RowKeys.FirstNumber(key));
            return Skip(_inner.Seek(key));
        }

        public bool MoveNext() => Skip(_inner.MoveNext());

        public void Dispose() => _inner.Dispose();

        // Readers stop at the end of their directory, and must not pay for the names of the next one.
        private bool Skip(bool more)
        {
            while (more && RowKeys.HasPrefix(Key, _sought.Kind, _sought.Directory)
                && FindFile(Key, Value) is { } file && ExclusionRows.Covers(rows, file))
            {
                more = _inner.MoveNext();
            }

            return more;
        }
    }

    private sealed class LaterRows(IHistoryView rows, uint moment) : IRowReader
    {
        public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value) => rows.TryGet(key, moment, out value);

        public IRowCursor OpenCursor() => throw new InvalidOperationException("Rows of a later moment are read by their keys.");
    }
}
