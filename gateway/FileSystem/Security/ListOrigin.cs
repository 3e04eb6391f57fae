namespace Gateway.FileSystem.Security;

/// <summary>Whether a file or directory follows its parent, or has its own ACL (ADR 56). The numbers are stored.</summary>
public enum ListOrigin : byte
{
    /// <summary>It was made where no list was passed on, or by an earlier version. The first change from above decides.</summary>
    Undecided = 0,

    Parent = 1,

    /// <summary>It follows its parent, but its mode lets only the owner write.</summary>
    ParentReadOnly = 2,

    /// <summary>A client has given it another mode or ACL. It follows again when a client takes that back.</summary>
    Client = 3,

    /// <summary>It has its own ACL until an administrator says otherwise.</summary>
    Own = 4,
}

internal static class ListOrigins
{
    extension(ListOrigin origin)
    {
        public bool Follows => origin is ListOrigin.Parent or ListOrigin.ParentReadOnly;

        public bool IsOwn => origin >= ListOrigin.Client;
    }
}
