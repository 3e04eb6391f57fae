using Gateway.Replication.Rows.History;
using Gateway.Replication.Rows.Pages;

namespace Gateway.Replication.Rows;

/// <summary>The file of the rows after one transaction. All its readers share it.</summary>
internal sealed class LmdbVersion : IPageReader
{
    private readonly FileMap _map;

    /// <summary>It reads nothing, and only keeps LMDB from reusing the pages.</summary>
    private readonly nint _transaction;

    private int _holders = 1;

    /// <exception cref="LmdbException">The file is damaged.</exception>
    public LmdbVersion(nint environment, FileMap map, LmdbHead head, LmdbDamage damage)
    {
        var pages = new LmdbPages(map, head, head.UsedBytes, RowLimits.KeyBytesMax, damage);
        (_map, Head, Meta) = (map, head, LmdbMeta.Read(pages.Main));
        if (Meta.LacksChecksums) damage.HasChecksums = false;
        Tables = [pages.Main, .. LmdbMeta.TableNames.Select(name => pages.OpenTable(name, OldValueKey.BytesMax))];
        Lmdb.Check(Lmdb.Begin(environment, 0, Lmdb.ReadOnly, out _transaction), "txn_begin");
        map.Hold();
    }

    public LmdbHead Head { get; }

    public LmdbMeta Meta { get; }

    /// <summary>By the numbers of <see cref="LmdbEnvironment.Tables"/>.</summary>
    public LmdbTree[] Tables { get; }

    public bool IsOpen => _holders > 0;

    public void Hold() => Interlocked.Increment(ref _holders);

    public void Release()
    {
        if (Interlocked.Decrement(ref _holders) > 0) return;
        Lmdb.Abort(_transaction);
        _map.Release();
    }
}
