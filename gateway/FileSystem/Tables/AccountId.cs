namespace Gateway.FileSystem.Tables;

/// <summary>Identifies the user, group or directory whose usage a quota counts.</summary>
/// <param name="Number">A uid, a gid, or the inode of a directory.</param>
internal readonly record struct AccountId(QuotaKind Kind, ulong Number)
{
    public static AccountId OfDirectory(ulong inode) => new(QuotaKind.Directory, inode);
}

/// <summary>The values are part of row keys.</summary>
internal enum QuotaKind : byte
{
    Directory = (byte)'d',
    Group = (byte)'g',
    User = (byte)'u',
}
