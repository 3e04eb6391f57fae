using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Tables;

/// <summary>
/// Keeps each account equal to the sum of its counted inodes. The mutation that changes an inode also updates the accounts, so the two are
/// atomic.
/// </summary>
internal static class AccountRows
{
    /// <summary>An account without a row has no usage and no limits.</summary>
    public static Account Get(IRowReader rows, AccountId id)
    {
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        return rows.TryGet(KeyOf(key, id), out var row) ? Account.Read(row) : default;
    }

    public static void Put(MutationContext rows, AccountId id, in Account account)
    {
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        Span<byte> row = stackalloc byte[Account.RowBytes];
        account.Write(row);
        if (account.IsLimited || account.Files.Used != 0) rows.Put(KeyOf(key, id), row);
        else rows.Delete(KeyOf(key, id));
    }

    /// <summary>Directories first, then groups, then users.</summary>
    public static IEnumerable<(AccountId Id, Account Account)> List(IRowReader rows)
    {
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek([RowKeys.AccountPrefix]); more && cursor.Key[0] == RowKeys.AccountPrefix; more = cursor.MoveNext())
        {
            var id = new AccountId((QuotaKind)RowKeys.FirstNumber(cursor.Key), RowKeys.SecondNumber(cursor.Key));
            yield return (id, Account.Read(cursor.Value));
        }
    }

    /// <summary>Call before an inode is written.</summary>
    public static void Follow(MutationContext rows, ulong number, in Inode inode)
    {
        if (Payers.Of(inode) is not { } payers) return;

        var earlier = InodeRows.TryGet(rows, number, out var stored) ? Payers.Of(stored) : null;
        if (earlier == payers)
        {
            if (inode.Size != stored.Size) Charge(rows, payers, Payers.BytesOf(inode) - Payers.BytesOf(stored), 0, null);
            return;
        }

        // Accounts that keep the inode get only the difference. Otherwise their grace period would restart.
        foreach (var (id, account) in payers.In(rows))
        {
            var stays = earlier?.Include(rows, id) == true;
            Add(rows, id, account, Payers.BytesOf(inode) - (stays ? Payers.BytesOf(stored) : 0), stays ? 0 : 1);
        }

        if (earlier is { } left) Charge(rows, left, -Payers.BytesOf(stored), -1, except: payers);
        if ((inode.Flags & InodeFlags.HasStreams) != 0) MoveStreams(rows, number, inode);
    }

    /// <summary>Call before a counted inode is deleted. The account of a directory is deleted with it.</summary>
    public static void Release(MutationContext rows, ulong number)
    {
        if (!InodeRows.TryGet(rows, number, out var stored) || Payers.Of(stored) is not { } payers) return;

        var own = AccountId.OfDirectory(number);
        if (payers.Directory == number) Put(rows, own, Get(rows, own).Limit(default, rows.ClockNanoseconds));
        Charge(rows, payers, -Payers.BytesOf(stored), -1, null);
    }

    /// <summary>Puts a quota directory, with all its usage, below another one.</summary>
    public static void Nest(MutationContext rows, ulong directory, ulong outer)
    {
        var account = Get(rows, AccountId.OfDirectory(directory));
        if (account.Outer == outer) return;

        var (from, to) = (new Payers(0, 0, account.Outer), new Payers(0, 0, outer));
        Put(rows, AccountId.OfDirectory(directory), account with { Outer = outer });
        Charge(rows, to, account.Bytes.Used, account.Files.Used, except: from);
        Charge(rows, from, -account.Bytes.Used, -account.Files.Used, except: to);
    }

    private static ReadOnlySpan<byte> KeyOf(Span<byte> key, AccountId id) =>
        RowKeys.Two(key, RowKeys.AccountPrefix, (ulong)id.Kind, id.Number);

    private static void Charge(MutationContext rows, Payers payers, Int128 bytes, Int128 files, Payers? except)
    {
        foreach (var (id, account) in payers.In(rows))
        {
            if (except?.Include(rows, id) != true) Add(rows, id, account, bytes, files);
        }
    }

    private static void Add(MutationContext rows, AccountId id, in Account account, Int128 bytes, Int128 files)
    {
        if (bytes == 0 && files == 0) return;

        var now = rows.ClockNanoseconds;
        Put(rows, id, new Account(account.Bytes.Add(bytes, now), account.Files.Add(files, now), account.Outer));
    }

    private static void MoveStreams(MutationContext rows, ulong number, in Inode file)
    {
        foreach (var link in StreamRows.List(rows, number))
        {
            if (!InodeRows.TryGet(rows, link.Inode, out var stream))
                throw new InvalidDataException("A stream row refers to a missing inode.");
            stream.CountWith(file);
            InodeRows.Put(rows, link.Inode, stream);
        }
    }
}
