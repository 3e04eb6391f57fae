namespace Gateway.FileSystem.Security;

/// <summary>POSIX ACLs to set. One that is not set stays unchanged.</summary>
public readonly record struct PosixAclChanges
{
    public bool SetsAccess { get; init; }

    /// <summary>Null removes the ACL and keeps the permission bits.</summary>
    public PosixAcl? Access { get; init; }

    public bool SetsDefault { get; init; }

    /// <summary>Null: new inodes get permission bits.</summary>
    public PosixAcl? Default { get; init; }
}

/// <summary><see cref="Lists"/> is set when the status is Ok.</summary>
public readonly record struct PosixAclsResult(FileStatus Status, PosixAcls? Lists, InodeAttributes? Attributes);
