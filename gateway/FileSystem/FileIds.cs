namespace Gateway.FileSystem;

/// <summary>The file ids that clients see.</summary>
internal static class FileIds
{
    private const ulong HistoryBit = 1UL << 63;

    /// <summary>The inode number. For an inode in history, a pseudo-random number above all inode numbers.</summary>
    public static ulong Of(ulong inode, ulong historyKey)
    {
        if (historyKey == 0) return inode;

        // The finalizer of SplitMix64: different inodes have different numbers.
        unchecked
        {
            var mixed = inode ^ historyKey;
            mixed = (mixed ^ (mixed >> 30)) * 0xBF58476D1CE4E5B9;
            mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EB;
            return (mixed ^ (mixed >> 31)) | HistoryBit;
        }
    }
}
