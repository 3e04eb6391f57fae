namespace Gateway.FileSystem.Security;

/// <summary>
/// Whether a POSIX list grants rights: the algorithm of acl(5), on the entries as they are stored, since every request below a
/// directory with a list asks.
/// </summary>
internal static class PosixCheck
{
    /// <summary>True when all the wanted rwx bits are granted, of a group's by one entry.</summary>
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

                // Users come before groups in the list. The groups of a user who has an entry do not count.
                case PosixTag.OwningGroup or PosixTag.Group when !isNamed
                    && caller.IsMember(entry.Tag == PosixTag.Group ? entry.Id : group):
                    isMember = true;
                    grants |= hasAll;
                    break;

                case PosixTag.Mask:
                    grants &= hasAll;
                    break;

                case PosixTag.Others:
                    return isNamed || isMember ? grants : hasAll;
            }
        }

        throw new InvalidDataException("A stored access control list has no end.");
    }
}
