using System.Buffers;
using System.Globalization;
using System.Text;

namespace Gateway.Identity.Users;

/// <summary>
/// The rules for user names. They may be like names of people or mail addresses, in letters of any script. The comparison ignores
/// case, and whether letters and their marks are one character or several.
/// </summary>
internal static class UserName
{
    /// <summary>In UTF-16 units.</summary>
    public const int LengthMax = 64;

    /// <summary>The rule for names, for messages to the administrator.</summary>
    public const string Rule =
        "use 1 to 64 visible characters except / \\ : * ? \" < > |, not starting with . - @ or a space, not ending with . or a space";

    private static readonly SearchValues<char> Forbidden = SearchValues.Create("/\\:*?\"<>|");

    public static StringComparer Comparer { get; } = new NameComparer();

    public static bool IsValid(string name) =>
        name.Length is > 0 and <= LengthMax
        && !name.AsSpan().ContainsAny(Forbidden)
        && name[0] is not ('.' or '-' or '@' or ' ')
        && name[^1] is not ('.' or ' ')
        && IsVisible(name);

    /// <summary>The error message for an invalid name; null for a valid one.</summary>
    public static string? MistakeIn(string name)
    {
        if (IsValid(name)) return null;

        var withoutDomain = name[(name.LastIndexOf('\\') + 1)..];
        return withoutDomain != name && IsValid(withoutDomain)
            ? $"omit the domain, and use '{ForLog(withoutDomain)}': clients may log on with any domain"
            : $"'{ForLog(name)}' is not a valid user name: {Rule}";
    }

    /// <summary>Returns the form in which a name is stored.</summary>
    public static string ToStored(string name) => ComposedLetters.Compose(name);

    /// <summary>
    /// Returns the accounts that a client may mean, the most likely first. Clients send DOMAIN\user, user@domain, or both parts
    /// separately. Any domain counts as this one. But a user whose whole name is the mail address comes before a user whose name is
    /// its first part.
    /// </summary>
    public static IReadOnlyList<string> OfClient(string user, string domain)
    {
        var name = user[(user.LastIndexOf('\\') + 1)..];
        var at = name.IndexOf('@', StringComparison.Ordinal);
        if (at > 0) return [name, name[..at]];
        return domain.Length == 0 ? [name] : [name, $"{name}@{domain}"];
    }

    /// <summary>
    /// Returns the part that all forms of a name have in common, so that failures with any of them are counted together.
    /// </summary>
    public static string CommonPart(string user)
    {
        var name = OfClient(user, "")[^1];
        return IsValid(name) ? ComposedLetters.Compose(name) : "";
    }

    /// <summary>Makes a name from the network safe for a log.</summary>
    public static string ForLog(string name)
    {
        var shown = new StringBuilder();
        foreach (var rune in name.EnumerateRunes())
        {
            if (shown.Length >= LengthMax) return shown.Append('…').ToString();
            shown.Append(IsVisible(rune) ? rune.ToString() : "?");
        }

        return shown.ToString();
    }

    private static bool IsVisible(string name)
    {
        foreach (var rune in name.EnumerateRunes())
        {
            if (!IsVisible(rune)) return false;
        }

        return true;
    }

    /// <summary>
    /// Excludes control characters, and characters that change how the text around them is shown. The joiners are allowed for
    /// Persian and languages of India, and the ideographic space for Japanese.
    /// </summary>
    private static bool IsVisible(Rune rune) => rune.Value is ' ' or 0x3000 or 0x200C or 0x200D
        || (rune != Rune.ReplacementChar
            && Rune.GetUnicodeCategory(rune) is not (UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.PrivateUse
                or UnicodeCategory.SpaceSeparator or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator));

    private sealed class NameComparer : StringComparer
    {
        public override int Compare(string? x, string? y) => OrdinalIgnoreCase.Compare(Form(x), Form(y));

        public override bool Equals(string? x, string? y) => OrdinalIgnoreCase.Equals(Form(x), Form(y));

        public override int GetHashCode(string obj) => OrdinalIgnoreCase.GetHashCode(ComposedLetters.Compose(obj));

        private static string? Form(string? name) => name is null ? null : ComposedLetters.Compose(name);
    }
}
