namespace Gateway.Replication.Rows;

/// <summary>Settings of a <see cref="LmdbRowStore"/>.</summary>
public sealed record LmdbOptions
{
    /// <summary>
    /// Address space reserved at first; doubled when more than three quarters are used. 0 for 1 TiB, or as much as the machine allows.
    /// </summary>
    public long MapBytes { get; init; }

    /// <summary>
    /// Writes through the map instead of a system call per run of pages, where the file system allows it: small transactions
    /// cost a fifth. Disk space is reserved first, because a store to a page without any would kill the process (SIGBUS).
    /// </summary>
    public bool WriteMap { get; init; } = true;

    /// <summary>Identifies the running kernel; another one means that unsynced pages are lost.</summary>
    public string BootId { get; init; } = ReadBootId();

    private static string ReadBootId()
    {
        const string path = "/proc/sys/kernel/random/boot_id";
        return File.ReadAllText(path).Trim();
    }
}
