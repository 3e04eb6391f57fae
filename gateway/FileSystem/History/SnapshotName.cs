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
        if (name.Length is 0 or > CharactersMax) return $"a snapshot's name has 1 to {CharactersMax} characters";
        var isGood = name.All(one => char.IsLetterOrDigit(one) || Allowed.Contains(one));
        if (!isGood || !char.IsLetterOrDigit(name[0]) || name[^1] is ' ' or '.')
            return "a snapshot's name begins with a letter or a digit, and has only letters, digits, spaces and .,_-+()";
        if (FolderNames.IsDeleted(name)) return $"'{name}' is where deleted files are; give the snapshot another name";
        return TimeName.TryParse(Encoding.UTF8.GetBytes(name), out _) ? "a snapshot cannot have a time as its name" : null;
    }
}
