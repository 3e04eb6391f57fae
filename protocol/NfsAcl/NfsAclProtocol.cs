namespace Gateway.Protocol.NfsAcl;

/// <summary>
/// NFS_ACL, version 3: POSIX access control lists beside NFS version 3, on its port. It has no RFC: it is defined by <c>nfs_acl.x</c>, and
/// implemented by Solaris and Linux.
/// </summary>
public static class NfsAclProtocol
{
    public const uint Program = 100227;

    public const uint Version = 3;

    /// <summary>NFS_ACL_MAX_ENTRIES, of each list.</summary>
    public const int EntriesMax = 1024;

    /// <summary>NA_ACL_DEFAULT: set in the type of every entry of a default list.</summary>
    public const uint DefaultFlag = 0x1000;
}

/// <summary>Procedures of version 3.</summary>
public enum NfsAclProcedure : uint
{
    Null = 0,
    GetAcl = 1,
    SetAcl = 2,
}

/// <summary>What a message asks for or has: NA_ACL, NA_ACLCNT, NA_DFACL, NA_DFACLCNT.</summary>
[Flags]
public enum NfsAclMask : uint
{
    None = 0,
    Access = 1,
    AccessCount = 2,
    Default = 4,
    DefaultCount = 8,
    All = 15,
}
