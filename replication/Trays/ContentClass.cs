namespace Gateway.Replication.Trays;

/// <summary>The protection of the files that are created below one directory (layout.md §9).</summary>
/// <param name="Number">Files and trays carry it. It is used once in a volume; 0 stands for the protection of the volume.</param>
/// <param name="Directory">The number of its inode.</param>
/// <param name="Generation">Of that inode.</param>
public sealed record ContentClass(byte Number, ulong Directory, uint Generation, Protection Protection, long ColdAfterSeconds)
{
    /// <summary>Each has open trays of its own.</summary>
    public const int CountMax = 16;

    /// <summary>An inode has seven bits for it.</summary>
    public const byte NumberMax = 127;
}
