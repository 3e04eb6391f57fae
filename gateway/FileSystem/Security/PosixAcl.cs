namespace Gateway.FileSystem.Security;

/// <summary>An ACL as in POSIX 1003.1e draft 17 and Linux: acl(5). Immutable and always valid.</summary>
public sealed class PosixAcl : IEquatable<PosixAcl>
{
    /// <summary>The most that Linux accepts from a file server.</summary>
    public const int EntriesMax = 1024;

    /// <summary>The permission bits that an ACL determines.</summary>
    public const uint ModeBits = 0x1FF;

    private const uint All = 7;
    private const int MinimalEntries = 3;

    private readonly PosixEntry[] _entries;

    private PosixAcl(PosixEntry[] entries) => _entries = entries;

    /// <summary>Sorted by tag and id, which is the order of evaluation.</summary>
    public ReadOnlySpan<PosixEntry> Entries => _entries;

    /// <summary>Equivalent to a mode.</summary>
    public bool IsMinimal => _entries.Length == MinimalEntries;

    /// <summary>The permission bits, 0777. If there is a mask, the group bits show the mask.</summary>
    public uint Mode
    {
        get
        {
            var group = Find(PosixTag.Mask) ?? Find(PosixTag.OwningGroup);
            return (Find(PosixTag.Owner)!.Value << 6) | (group!.Value << 3) | Find(PosixTag.Others)!.Value;
        }
    }

    /// <summary>The ACL that is equivalent to a mode.</summary>
    public static PosixAcl OfMode(uint mode) => new(
    [
        new PosixEntry(PosixTag.Owner, (mode >> 6) & All),
        new PosixEntry(PosixTag.OwningGroup, (mode >> 3) & All),
        new PosixEntry(PosixTag.Others, mode & All),
    ]);

    /// <summary>
    /// Accepts entries in any order. False when an entry is missing or duplicated, when there are named users or groups without a mask,
    /// when permissions are invalid, and beyond <see cref="EntriesMax"/>.
    /// </summary>
    public static bool TryMake(IEnumerable<PosixEntry> entries, out PosixAcl list)
    {
        PosixEntry[] sorted = [.. entries.Take(EntriesMax + 1).OrderBy(entry => entry.Tag).ThenBy(entry => entry.Id)];
        list = new PosixAcl(sorted);
        return sorted.Length <= EntriesMax && list.IsValid();
    }

    /// <summary>The ACL after chmod. If there is a mask, the group bits set the mask.</summary>
    public PosixAcl WithMode(uint mode)
    {
        var ofGroup = Find(PosixTag.Mask) is null ? PosixTag.OwningGroup : PosixTag.Mask;
        return new PosixAcl(Array.ConvertAll(_entries, entry => entry.Tag switch
        {
            PosixTag.Owner => entry with { Permissions = (mode >> 6) & All },
            PosixTag.Others => entry with { Permissions = mode & All },
            _ when entry.Tag == ofGroup => entry with { Permissions = (mode >> 3) & All },
            _ => entry,
        }));
    }

    public bool Equals(PosixAcl? other) => other is not null && Entries.SequenceEqual(other.Entries);

    public override bool Equals(object? obj) => Equals(obj as PosixAcl);

    public override int GetHashCode() => HashCode.Combine(_entries.Length, Mode);

    /// <summary>The short text form of getfacl: <c>u::rw-,u:1234:rwx,g::r--,m::rwx,o::---</c>.</summary>
    public override string ToString() => string.Join(',', _entries.Select(entry =>
    {
        var tag = entry.Tag switch
        {
            PosixTag.Owner or PosixTag.User => 'u',
            PosixTag.OwningGroup or PosixTag.Group => 'g',
            PosixTag.Mask => 'm',
            _ => 'o',
        };
        var bits = entry.Permissions;
        var rights = $"{((bits & 4) != 0 ? 'r' : '-')}{((bits & 2) != 0 ? 'w' : '-')}{((bits & 1) != 0 ? 'x' : '-')}";
        return entry.IsNamed ? $"{tag}:{entry.Id}:{rights}" : $"{tag}::{rights}";
    }));

    private uint? Find(PosixTag tag)
    {
        foreach (var entry in _entries)
        {
            if (entry.Tag == tag) return entry.Permissions;
        }

        return null;
    }

    private bool IsValid()
    {
        for (var i = 0; i < _entries.Length; i++)
        {
            var entry = _entries[i];
            if (!Enum.IsDefined(entry.Tag) || entry.Permissions > All || (!entry.IsNamed && entry.Id != 0)) return false;
            if (i > 0 && entry.Tag == _entries[i - 1].Tag && entry.Id == _entries[i - 1].Id) return false;
        }

        var names = Array.Exists(_entries, entry => entry.IsNamed);
        return Find(PosixTag.Owner) is not null && Find(PosixTag.OwningGroup) is not null && Find(PosixTag.Others) is not null
            && (!names || Find(PosixTag.Mask) is not null);
    }
}

/// <summary>The POSIX ACLs of an inode.</summary>
/// <param name="Access">The access ACL.</param>
/// <param name="Default">The default ACL of a directory; null when new inodes get permission bits.</param>
public sealed record PosixAcls(PosixAcl Access, PosixAcl? Default)
{
    public ListOrigin Origin { get; init; }

    /// <summary>They say nothing that a mode does not.</summary>
    public bool AreMinimal => Access.IsMinimal && Default is null && Origin == ListOrigin.Undecided;

    /// <summary>The ACLs of a new inode: the directory's default ACL, with the mode that this ACL has already limited.</summary>
    public static PosixAcls OfChild(PosixAcl inherited, uint mode, bool directory) =>
        new(inherited.WithMode(mode), directory ? inherited : null);
}
