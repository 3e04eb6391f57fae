using System.Text;
using Gateway.Replication.Rows.History;

namespace Gateway.FileSystem.History;

/// <summary>The rules for snapshot names, which must be valid directory names on every client system.</summary>
public static class SnapshotName
{
    private const int CharactersMax = 100;
    private const string Allowed = " .,_-+()";

    /// <summary>Three bytes each, they leave room for a number in a directory entry.</summary>
    private const int ShortenedCharacters = 80;

    /// <summary>Null if the name is valid. Otherwise the reason why it is not.</summary>
    public static string? Check(string name) => CheckForm(name) ?? (Encoding.UTF8.GetByteCount(name) > Snapshot.NameBytesMax
        ? $"a snapshot name can have at most {Snapshot.NameBytesMax} bytes in UTF-8"
        : null);

    /// <summary>Earlier versions did not count the bytes, so a snapshot may have a name that is no longer valid.</summary>
    public static bool MayExist(string name) => CheckForm(name) is null;

    /// <summary>The name in <c>.snapshots</c>. One that is too long for that is cut, and ends with what no other name can have.</summary>
    public static string EntryOf(Snapshot snapshot) => Encoding.UTF8.GetByteCount(snapshot.Name) <= FileSystemLimits.NameBytesMax
        ? snapshot.Name
        : $"{snapshot.Name[..ShortenedCharacters]}~{snapshot.Number}";

    private static string? CheckForm(string name)
    {
        if (name.Length is 0 or > CharactersMax) return $"a snapshot name must have 1 to {CharactersMax} characters";
        var isGood = name.All(one => char.IsLetterOrDigit(one) || Allowed.Contains(one));
        if (!isGood || !char.IsLetterOrDigit(name[0]) || name[^1] is ' ' or '.')
        {
            return "a snapshot name must begin with a letter or digit, contain only letters, digits, spaces and .,_-+(), "
                + "and not end with a space or dot";
        }

        if (FolderNames.IsDeleted(name)) return $"'{name}' is reserved for deleted files; give the snapshot another name";
        return TimeName.TryParse(Encoding.UTF8.GetBytes(name), out _) ? "a snapshot name cannot be a date or time" : null;
    }
}
