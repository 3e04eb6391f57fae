namespace Gateway.FileSystem.Security;

/// <summary>POSIX lists to set; one that is not set stays.</summary>
public readonly record struct PosixListChanges
{
    public bool SetsAccess { get; init; }

    /// <summary>Null leaves what the permission bits say.</summary>
    public PosixList? Access { get; init; }

    public bool SetsDefault { get; init; }

    /// <summary>Null: new inodes get permission bits.</summary>
    public PosixList? Default { get; init; }
}

/// <summary><see cref="Lists"/> are there when the status is Ok.</summary>
public readonly record struct PosixListsResult(FileStatus Status, PosixLists? Lists, InodeAttributes? Attributes);
