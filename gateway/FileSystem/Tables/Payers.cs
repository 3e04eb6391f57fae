using Gateway.Replication.Rows;

namespace Gateway.FileSystem.Tables;

/// <summary>The accounts that an inode is charged to: its owner, its group, and all quota directories above it.</summary>
/// <param name="Directory">The nearest quota directory; 0 for none.</param>
internal readonly record struct Payers(uint Uid, uint Gid, ulong Directory)
{
    /// <summary>Null if the inode is not counted.</summary>
    public static Payers? Of(in Inode inode) => inode.QuotaDirectory is { } directory ? new Payers(inode.Uid, inode.Gid, directory) : null;

    /// <summary>A file counts with its size, holes included. A directory has no bytes.</summary>
    public static long BytesOf(in Inode inode) => inode.IsDirectory ? 0 : inode.Size;

    public Accounts In(IRowReader rows) => new(rows, this);

    public bool Include(IRowReader rows, AccountId wanted)
    {
        if (wanted.Kind != QuotaKind.Directory) return wanted.Number == (wanted.Kind == QuotaKind.User ? Uid : Gid);

        var directory = Directory;
        while (directory != 0 && directory != wanted.Number) directory = AccountRows.Get(rows, AccountId.OfDirectory(directory)).Outer;
        return directory != 0;
    }

    /// <summary>Enumerates the accounts without an allocation.</summary>
    public struct Accounts(IRowReader rows, Payers payers)
    {
        public (AccountId Id, Account Account) Current { get; private set; }

        public readonly Accounts GetEnumerator() => this;

        public bool MoveNext()
        {
            var next = Current.Id.Kind switch
            {
                QuotaKind.User => new AccountId(QuotaKind.Group, payers.Gid),
                QuotaKind.Group => AccountId.OfDirectory(payers.Directory),
                QuotaKind.Directory => AccountId.OfDirectory(Current.Account.Outer),
                _ => new AccountId(QuotaKind.User, payers.Uid),
            };
            if (next == AccountId.OfDirectory(0)) return false;

            Current = (next, AccountRows.Get(rows, next));
            return true;
        }
    }
}
