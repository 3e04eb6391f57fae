namespace Gateway.FileSystem;

/// <summary>The group of the users who share a volume (ADR 11): the group of its root, and the default group of new users.</summary>
public static class TeamGroup
{
    /// <summary>What Debian and Fedora call "users".</summary>
    public const uint Gid = 100;

    /// <summary>The mode of a new volume's root, 02775: new files in it inherit the group.</summary>
    internal const ushort RootMode = 0x5FD;
}
