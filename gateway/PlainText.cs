namespace Gateway;

/// <summary>Users' text for terminals and mail headers.</summary>
internal static class PlainText
{
    /// <summary>Replaces what breaks lines, moves a cursor, or turns the direction of the text around it.</summary>
    public static string Of(string text) => string.Concat(text.Select(
        letter => char.IsControl(letter) || letter is >= '\u2028' and <= '\u202E' or >= '\u2066' and <= '\u2069' ? '?' : letter));
}
