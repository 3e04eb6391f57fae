namespace Gateway.FileSystem.Security;

/// <summary>Decides whether POSIX ACLs are those that a directory passes on (ADR 56).</summary>
/// <remarks>
/// Programs set modes all the time: <c>cp</c> creates a file with 644, and an editor with 600, which it widens later. So a mode alone ends
/// the inheritance only while it keeps out somebody whom the directory lets read.
/// </remarks>
internal static class PosixInheritance
{
    private const uint ReadAndWrite = Permissions.Read | Permissions.Write;
    private const uint GroupAndOthers = (1 << 3) | 1;

    /// <summary>The write bits of the group class and of others.</summary>
    public const uint SharedWrite = Permissions.Write * GroupAndOthers;

    /// <param name="passedOn">The default ACL of the directory; null if it has none.</param>
    public static ListOrigin Classify(PosixAcls lists, PosixAcl? passedOn, bool isDirectory)
    {
        if (passedOn is null || !HaveSameEntries(lists.Access, passedOn) || (isDirectory && !passedOn.Equals(lists.Default)))
            return ListOrigin.Client;

        var missing = passedOn.Mode & ~lists.Access.Mode & BitsThatCount(isDirectory);
        return (missing & ~SharedWrite) != 0 ? ListOrigin.Client : missing != 0 ? ListOrigin.ParentReadOnly : ListOrigin.Parent;
    }

    /// <summary>False if a change by a client cannot alter the origin, such as <c>chmod +x</c>.</summary>
    public static bool MayChangeOrigin(PosixAcls before, PosixAcls after, bool isDirectory) =>
        before.Origin is not (ListOrigin.Undecided or ListOrigin.Own)
        && (((before.Access.Mode ^ after.Access.Mode) & BitsThatCount(isDirectory)) != 0
            || !HaveSameEntries(before.Access, after.Access) || !Equals(before.Default, after.Default));

    /// <summary>What an existing inode gets from a directory. It keeps the bits of its owner, and stays executable or not.</summary>
    /// <param name="origin">One that follows.</param>
    public static PosixAcls Inherit(PosixAcl passedOn, uint mode, ListOrigin origin, bool isDirectory)
    {
        var isExecutable = isDirectory || (mode & (Permissions.Execute << 6)) != 0;
        var shared = passedOn.Mode & BitsThatCount(isExecutable) & (origin == ListOrigin.ParentReadOnly ? ~SharedWrite : uint.MaxValue);
        return PosixAcls.OfChild(passedOn, (mode & Permissions.OfOwner) | shared, isDirectory) with { Origin = origin };
    }

    /// <summary>The same list for an inode with another owning group, which must not get the rights of the first.</summary>
    /// <returns>Null if there are too many entries.</returns>
    public static PosixAcl? ForGroup(PosixAcl list, uint fromGid, uint toGid)
    {
        var source = new GrantList(list, fromGid);
        if (fromGid == toGid || source.Find(Trustee.Group(fromGid)) is null) return list;

        var target = new GrantList(PosixAcl.OfMode(source.OwnerBits << 6), toGid);
        foreach (var (trustee, bits) in source.Entries.Reverse()) target.Set(trustee, bits);
        return target.ToAcl();
    }

    private static uint BitsThatCount(bool withExecute) => (ReadAndWrite | (withExecute ? Permissions.Execute : 0)) * GroupAndOthers;

    // The entries that are not part of the mode.
    private static bool HaveSameEntries(PosixAcl first, PosixAcl second)
    {
        if (first.Entries.Length != second.Entries.Length) return false;

        for (var at = 0; at < first.Entries.Length && !first.IsMinimal; at++)
        {
            var (one, other) = (first.Entries[at], second.Entries[at]);
            if (one.Tag != other.Tag || one.Id != other.Id) return false;
            if ((one.IsNamed || one.Tag == PosixTag.OwningGroup) && ((one.Permissions ^ other.Permissions) & ReadAndWrite) != 0)
                return false;
        }

        return true;
    }
}
