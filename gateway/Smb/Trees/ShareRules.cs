using Gateway.FileSystem.Security;

namespace Gateway.Smb.Trees;

/// <summary>
/// Decides who reaches what through a share, for SMB, the API and explanations alike. The permissions of the files, with the list of the
/// share, count besides.
/// </summary>
/// <param name="Guests">The most that clients without a password may do.</param>
internal readonly record struct ShareRules(bool IsReadOnly, AccessLevel Guests, bool IsPerUser)
{
    /// <param name="ownFolder">The name of the private folders of a user; null if the user gets none.</param>
    public ShareReach Reach(bool isGuest, string? ownFolder)
    {
        if (isGuest && (Guests == AccessLevel.None || IsPerUser)) return new(AccessLevel.None, null, "the share admits no guests");
        if (IsPerUser && ownFolder is null) return new(AccessLevel.None, null, ShareReach.OnlyOwnFolder);

        var folder = IsPerUser ? ownFolder : null;
        return isGuest && Guests == AccessLevel.Read ? new(AccessLevel.Read, folder, "guests may only read here")
            : IsReadOnly ? new(AccessLevel.Read, folder, "the share is read-only")
            : new(AccessLevel.Write, folder, "");
    }
}

/// <param name="Most">What the share allows at most.</param>
/// <param name="Folder">The only subdirectory that is reached; null for the whole directory.</param>
/// <param name="Reason">Why it is not more.</param>
internal readonly record struct ShareReach(AccessLevel Most, string? Folder, string Reason)
{
    public const string OnlyOwnFolder = "each user sees only their own folder";
}
