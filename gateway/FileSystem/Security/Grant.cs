namespace Gateway.FileSystem.Security;

/// <summary>The change of one entry in a list of permissions.</summary>
/// <param name="Level">Null removes the entry.</param>
internal readonly record struct Grant(Trustee Trustee, AccessLevel? Level)
{
    /// <summary>The rwx bits on a directory.</summary>
    public uint Bits => Level switch
    {
        AccessLevel.Write => Permissions.Read | Permissions.Write | Permissions.Execute,
        AccessLevel.Read => Permissions.Read | Permissions.Execute,
        _ => 0,
    };

    /// <summary>The highest level that gives no other rwx bits. Who may write and not read gets none.</summary>
    public static Grant Within(Trustee trustee, uint bits) =>
        Enum.GetValues<AccessLevel>().Select(level => new Grant(trustee, level)).Last(grant => (grant.Bits & ~bits) == 0);

    public static AccessLevel LevelOf(uint bits) =>
        (bits & Permissions.Write) != 0 ? AccessLevel.Write : (bits & Permissions.Read) != 0 ? AccessLevel.Read : AccessLevel.None;
}

/// <summary>The numbers are stored.</summary>
internal enum AccessLevel : byte
{
    None = 0,
    Read = 1,
    Write = 2,
}
