using System.Security.Cryptography;
using System.Text;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Quotas;

/// <summary>
/// The quotas of removed directories. Each waits for the next directory of its path: removing a directory must not remove what an
/// administrator has set.
/// </summary>
/// <remarks>
/// <code>
/// 'w' | SHA-256 of the path     the row of the account | path
/// </code>
/// </remarks>
internal static class WaitingQuotas
{
    /// <summary>
    /// The most quotas that are applied below one moved directory. Each may add the rows of a few accounts to the mutation.
    /// </summary>
    private const int BelowMax = 100;

    /// <summary>The row of an inode's account, for its tombstone. Empty unless it is a quota directory.</summary>
    public static byte[] AccountOf(IRowReader rows, ulong number, in Inode inode)
    {
        if (inode.QuotaDirectory != number) return [];

        var account = new byte[Account.RowBytes];
        AccountRows.Get(rows, AccountId.OfDirectory(number)).Write(account);
        return account;
    }

    /// <summary>Call when a directory with a quota is removed.</summary>
    public static void Keep(MutationContext rows, byte[] account, string path)
    {
        if (InodePath.IsWhole(path) && List(rows).Count() < QuotaTable.DirectoriesMax)
            rows.Put(KeyOf(path), [.. account, .. Encoding.UTF8.GetBytes(path)]);
    }

    /// <summary>Call when a directory has received a name, after its inode and that of its parent were written.</summary>
    public static void Apply(MutationContext rows, ulong number, ulong directory, ReadOnlySpan<byte> name)
    {
        if (!List(rows).Any()) return;

        var path = InodePath.Join(InodePath.Of(rows, directory), name);
        if (Find(rows, path) is { } waiting) Apply(rows, number, path, waiting);
        if (!InodeRows.TryGet(rows, number, out var inode) || inode.Entries == 0) return;

        var inside = List(rows).Where(one => one.Path.StartsWith(path + "/", StringComparison.Ordinal));
        foreach (var (below, limits) in inside.Take(BelowMax).ToList())
        {
            if (FindDirectory(rows, number, below[path.Length..]) is { } found) Apply(rows, found, below, limits);
        }
    }

    /// <summary>
    /// The same for a directory that a restore has given its name. Those below it get nothing yet, because the restore may still move or
    /// remove them: see <see cref="Handover"/>.
    /// </summary>
    /// <param name="returns">The directory had been removed. Unless a quota waits for the path, it gets its last quota back.</param>
    public static void ApplyRestored(MutationContext rows, ulong number, ulong directory, ReadOnlySpan<byte> name, bool returns)
    {
        var path = List(rows).Any() ? InodePath.Join(InodePath.Of(rows, directory), name) : null;
        if (path is not null && Find(rows, path) is { } waiting) Apply(rows, number, path, waiting);
        else if (returns && Tombstone.TryGet(rows, number, out var tombstone) && !tombstone.AccountRow.IsEmpty)
            Apply(rows, number, null, Account.Read(tombstone.AccountRow).Limits);
    }

    /// <summary>The paths at or below one that have both a waiting quota and a directory.</summary>
    public static List<string> ListDue(IRowReader rows, string top) =>
    [
        .. List(rows).Select(one => one.Path).Where(path => $"{path}/".StartsWith(top.TrimEnd('/') + "/", StringComparison.Ordinal)
            && FindDirectory(rows, InodeId.RootInode, path) is not null),
    ];

    public static IEnumerable<(string Path, QuotaLimits Limits)> List(IRowReader rows)
    {
        using var cursor = rows.OpenCursor();
        var more = cursor.Seek([RowKeys.WaitingQuotaPrefix]);
        for (; more && cursor.Key[0] == RowKeys.WaitingQuotaPrefix; more = cursor.MoveNext())
            yield return (Encoding.UTF8.GetString(cursor.Value[Account.RowBytes..]), LimitsOf(cursor.Value));
    }

    public static QuotaLimits? Find(IRowReader rows, string path) => rows.TryGet(KeyOf(path), out var row) ? LimitsOf(row) : null;

    private static byte[] KeyOf(string path) => [RowKeys.WaitingQuotaPrefix, .. SHA256.HashData(Encoding.UTF8.GetBytes(path))];

    private static QuotaLimits LimitsOf(ReadOnlySpan<byte> row) => Account.Read(row[..Math.Min(row.Length, Account.RowBytes)]).Limits;

    private static ulong? FindDirectory(IRowReader rows, ulong number, string path)
    {
        foreach (var name in path.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            if (!InodeRows.TryGetLink(rows, number, Encoding.UTF8.GetBytes(name), out var link) || link.Type != InodeType.Directory)
                return null;
            number = link.Inode;
        }

        return number;
    }

    // A directory that already has a quota keeps it. A quota that would be nested too deeply keeps waiting.
    private static void Apply(MutationContext rows, ulong number, string? path, QuotaLimits limits)
    {
        var id = AccountId.OfDirectory(number);
        if (!AccountRows.Get(rows, id).IsLimited) new SetQuotaMutation(id, limits).Execute(rows);
        if (path is not null && AccountRows.Get(rows, id).IsLimited) rows.Delete(KeyOf(path));
    }

    /// <summary>Gives the quota that waits for a path to the directory that has the path.</summary>
    public sealed class Handover(string path) : Mutation
    {
        public override bool FreesSpace => true;

        public override void Execute(MutationContext context)
        {
            if (Find(context, path) is { } limits && FindDirectory(context, InodeId.RootInode, path) is { } number)
                Apply(context, number, path, limits);
        }
    }

    /// <summary>Removes the quota that waits for a path.</summary>
    public sealed class Removal(string path) : Mutation
    {
        public override bool FreesSpace => true;

        public override void Execute(MutationContext context) => context.Delete(KeyOf(path));
    }
}
