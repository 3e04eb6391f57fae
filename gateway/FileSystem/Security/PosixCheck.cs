namespace Gateway.FileSystem.Security;

/// <summary>
/// The access check of acl(5). It works on the stored bytes, because it runs for every request below a directory with an ACL.
/// </summary>
internal static class PosixCheck
{
    /// <summary>True when all the wanted rwx bits are granted. Among group entries, a single entry must grant them all.</summary>
    public static bool Allows(ReadOnlySpan<byte> entries, uint owner, uint group, in Caller caller, uint wanted)
    {
        bool isNamed = false, isMember = false, grants = false;
        for (; !entries.IsEmpty; entries = entries[PosixEntry.Bytes..])
        {
            var entry = PosixEntry.Read(entries);
            var hasAll = (entry.Permissions & wanted) == wanted;
            switch (entry.Tag)
            {
                case PosixTag.Owner when caller.Uid == owner:
                    return hasAll;

                case PosixTag.User when caller.Uid == entry.Id:
                    isNamed = true;
                    grants = hasAll;
                    break;

                // User entries precede group entries. The groups of a user that has an entry do not count.
                case PosixTag.OwningGroup or PosixTag.Group when !isNamed
                    && caller.IsMember(entry.Tag == PosixTag.Group ? entry.Id : group):
                    isMember = true;
                    grants |= hasAll;
                    break;

                case PosixTag.Mask:
                    grants &= hasAll;
                    break;

                case PosixTag.Others:
                    return isNamed || isMember ? grants : hasAll && !caller.MustBeNamed;
            }
        }

        throw new InvalidDataException("A stored ACL has no entry for others.");
    }
}
