namespace Gateway.FileSystem.Security;

/// <summary>
/// An access control list as POSIX 1003.1e draft 17 has it, and with it Linux: acl(5). Immutable and always valid.
/// </summary>
public sealed class PosixList : IEquatable<PosixList>
{
    /// <summary>What Linux takes of a file server.</summary>
    public const int EntriesMax = 1024;

    /// <summary>The permission bits a list speaks of.</summary>
    public const uint ModeBits = 0x1FF;

    private const uint All = 7;
    private const int MinimalEntries = 3;

    private readonly PosixEntry[] _entries;

    private PosixList(PosixEntry[] entries) => _entries = entries;

    /// <summary>In the order of tags and numbers, which is that in which they are asked.</summary>
    public ReadOnlySpan<PosixEntry> Entries => _entries;

    /// <summary>Says no more than permission bits do.</summary>
    public bool IsMinimal => _entries.Length == MinimalEntries;

    /// <summary>The permission bits, 0777: with a mask it is what the group's bits show.</summary>
    public uint Mode
    {
        get
        {
            var group = Find(PosixTag.Mask) ?? Find(PosixTag.OwningGroup);
            return (Find(PosixTag.Owner)!.Value << 6) | (group!.Value << 3) | Find(PosixTag.Others)!.Value;
        }
    }

    /// <summary>What permission bits say.</summary>
    public static PosixList OfMode(uint mode) => new(
    [
        new PosixEntry(PosixTag.Owner, (mode >> 6) & All),
        new PosixEntry(PosixTag.OwningGroup, (mode >> 3) & All),
        new PosixEntry(PosixTag.Others, mode & All),
    ]);

    /// <summary>
    /// Takes entries in any order. False when one is missing or there twice, when users or groups have no mask, when a
    /// permission is none, and beyond <see cref="EntriesMax"/>.
    /// </summary>
    public static bool TryMake(IEnumerable<PosixEntry> entries, out PosixList list)
    {
        PosixEntry[] sorted = [.. entries.Take(EntriesMax + 1).OrderBy(entry => entry.Tag).ThenBy(entry => entry.Id)];
        list = new PosixList(sorted);
        return sorted.Length <= EntriesMax && list.IsValid();
    }

    /// <summary>The list after chmod: with a mask it is that which the group's bits set.</summary>
    public PosixList WithMode(uint mode)
    {
        var ofGroup = Find(PosixTag.Mask) is null ? PosixTag.OwningGroup : PosixTag.Mask;
        return new PosixList(Array.ConvertAll(_entries, entry => entry.Tag switch
        {
            PosixTag.Owner => entry with { Permissions = (mode >> 6) & All },
            PosixTag.Others => entry with { Permissions = mode & All },
            _ when entry.Tag == ofGroup => entry with { Permissions = (mode >> 3) & All },
            _ => entry,
        }));
    }

    public bool Equals(PosixList? other) => other is not null && Entries.SequenceEqual(other.Entries);

    public override bool Equals(object? obj) => Equals(obj as PosixList);

    public override int GetHashCode() => HashCode.Combine(_entries.Length, Mode);

    /// <summary>As getfacl has it, in short: <c>u::rw-,u:1234:rwx,g::r--,m::rwx,o::---</c>.</summary>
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

/// <summary>The lists of an inode.</summary>
/// <param name="Access">Who may do what with it.</param>
/// <param name="Default">Of a directory: what new inodes in it get; null when they get permission bits.</param>
public sealed record PosixLists(PosixList Access, PosixList? Default)
{
    /// <summary>Permission bits say as much.</summary>
    public bool AreMinimal => Access.IsMinimal && Default is null;

    /// <summary>What a new inode gets from a directory's default list, once that has limited its permission bits.</summary>
    public static PosixLists OfChild(PosixList inherited, uint mode, bool directory) =>
        new(inherited.WithMode(mode), directory ? inherited : null);
}
