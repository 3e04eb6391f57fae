namespace Gateway.FileSystem.Tables;

/// <summary>Updates the times of an inode for an open that may have frozen some.</summary>
internal static class ContentStamps
{
    /// <summary>Stamps a change of content.</summary>
    public static void StampContent(this ref Inode inode, long clock, KeptTimes kept)
    {
        var written = inode.ModifyTime;
        inode.TouchContent(clock, (kept & KeptTimes.Declared) != 0);
        if ((kept & KeptTimes.Write) != 0) inode.ModifyTime = written;
    }
}
