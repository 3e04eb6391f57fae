using System.Text;

namespace Gateway.FileSystem.History;

/// <summary>The rules for snapshot names, which must be valid directory names on every client system.</summary>
public static class SnapshotName
{
    private const int CharactersMax = 100;
    private const string Allowed = " .,_-+()";

    /// <summary>Null if the name is valid. Otherwise the reason why it is not.</summary>
    public static string? Check(string name)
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
