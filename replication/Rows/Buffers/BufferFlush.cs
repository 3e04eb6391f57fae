using Gateway.Replication.Rows.Pages;

namespace Gateway.Replication.Rows.Buffers;

/// <summary>Writes a buffer into one transaction of the file.</summary>
internal sealed class BufferFlush(LmdbEnvironment environment, BufferVersion version)
{
    /// <summary>
    /// LMDB splits a page in the middle, so ascending keys leave it half empty. Therefore so many of every <see cref="Period"/> rows are
    /// put in a second pass, which fills those pages.
    /// </summary>
    private const int Deferred = 5;
    private const int Period = 11;

    /// <summary>So many are still in the processor's cache for the second pass.</summary>
    private const int PassRows = 2048;

    /// <summary>
    /// The middle is that by count, and a page that grows at its end is split there instead. So the last 32nd of the rows is put first.
    /// The others then land before rows like themselves, and not before the long keys of <see cref="LmdbMeta"/>.
    /// </summary>
    private const int TailShare = 32;

    private BufferTrees Trees => version.Buffer.Trees;

    public void Write(nint transaction)
    {
        // The rows come last, because their table lists the others.
        for (var table = environment.Tables.Count - 1; table >= 0; table--)
        {
            if (version[table] != default) Write(transaction, table, version[table]);
        }

        version.Meta.Write(transaction, environment.Table);
    }

    private void Write(nint transaction, int number, TableChanges changes)
    {
        var (table, before) = (environment.Tables[number], environment.Version.Tables[number]);
        Check(new WriteCheck(before), changes);
        if (changes.IsCleared) environment.Damage.CheckRead(Lmdb.Drop(transaction, table, 0), "drop");
        Lmdb.Check(Lmdb.OpenCursor(transaction, table, out var cursor), "cursor_open");
        try
        {
            using var rows = new LmdbCursor(environment.Version, before);
            foreach (var gap in Trees.List(changes.Gaps)) Delete(cursor, rows, Trees.ValueOf(gap), Trees.KeyOf(gap));
            foreach (var nodes in Trees.List(changes.Puts).Chunk(PassRows))
            {
                var tail = ^(1 + nodes.Length / TailShare);
                Put(cursor, nodes.AsSpan(tail..));
                Put(cursor, nodes.AsSpan(..tail));
            }
        }
        finally
        {
            Lmdb.CloseCursor(cursor);
        }
    }

    private void Check(WriteCheck check, TableChanges changes)
    {
        if (changes.IsCleared) check.BeforeDelete(first: default, end: default);
        foreach (var gap in Trees.List(changes.Gaps)) check.BeforeDelete(Trees.ValueOf(gap), Trees.KeyOf(gap));
        foreach (var node in Trees.List(changes.Puts)) check.BeforePut(Trees.KeyOf(node));
    }

    private void Delete(nint cursor, LmdbCursor rows, ReadOnlySpan<byte> first, ReadOnlySpan<byte> end)
    {
        for (var more = rows.Seek(first); more && rows.Key.SequenceCompareTo(end) < 0; more = rows.MoveNext())
            environment.Damage.CheckRead(LmdbValue.Delete(cursor, rows.Key), "cursor_del");
    }

    private void Put(nint cursor, ReadOnlySpan<int> nodes)
    {
        foreach (var isSecondPass in (ReadOnlySpan<bool>)[false, true])
        {
            for (var at = 0; at < nodes.Length; at++)
            {
                var isDeferred = at * Deferred % Period < Deferred;
                if (isDeferred == isSecondPass)
                    environment.Damage.CheckRead(LmdbValue.Put(cursor, Trees.KeyOf(nodes[at]), Trees.ValueOf(nodes[at]), 0), "cursor_put");
            }
        }
    }
}
