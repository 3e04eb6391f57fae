using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Restores;

/// <summary>
/// Sums what a restore would add to the quota accounts that have a limit. Without this check, a user could fill a quota, delete the files,
/// fill it again and restore them, any number of times.
/// </summary>
internal sealed class RestoreGrowth(IVolumeStore store, TimeProvider clock)
{
    private readonly Dictionary<AccountId, (Int128 Bytes, long Files)> _growth = [];

    /// <summary>An account whose quota is too small, and what it would gain; null if all fits.</summary>
    public (AccountId Account, Int128 Bytes, long Files)? FindExceeded()
    {
        using var rows = store.OpenSnapshot();
        var now = Timestamp.NanosecondsNow(clock);
        foreach (var (id, (bytes, files)) in _growth)
        {
            var account = AccountRows.Get(rows, id);
            if (bytes > account.Bytes.Remaining(now) || files > account.Files.Remaining(now)) return (id, bytes, files);
        }

        return null;
    }

    /// <summary>Counts an earlier version that gets a name.</summary>
    public void Add(RestorePlace place, IRowReader past, ulong source, in Inode inode)
    {
        using var rows = store.OpenSnapshot();
        if (InodeRows.TryGet(rows, Math.Max(place.Anchor, InodeId.RootInode), out var above) && above.QuotaDirectory is { } directory)
            Charge(rows, new Payers(inode.Uid, inode.Gid, directory), BytesOf(past, source, inode), 1);
    }

    /// <summary>Counts a current inode that loses its name, or is kept in place of the earlier version.</summary>
    public void Subtract(PresentInode present, bool isKept)
    {
        var inode = present.Version.Inode;
        if ((!isKept && !inode.IsDirectory && inode.Links > 1) || Payers.Of(inode) is not { } payers) return;

        using var rows = store.OpenSnapshot();
        Charge(rows, payers, -BytesOf(rows, present.Number, inode), -1);
    }

    private static Int128 BytesOf(IRowReader rows, ulong number, in Inode inode)
    {
        Int128 bytes = Payers.BytesOf(inode);
        foreach (var link in HistoryContent.StreamsOf(rows, number, inode))
            bytes += InodeRows.TryGet(rows, link.Inode, out var stream) ? stream.Size : 0;
        return bytes;
    }

    private void Charge(IRowReader rows, Payers payers, Int128 bytes, int files)
    {
        foreach (var (id, account) in payers.In(rows))
        {
            if (!account.IsLimited) continue;

            var sum = _growth.GetValueOrDefault(id);
            _growth[id] = (sum.Bytes + bytes, sum.Files + files);
        }
    }
}
