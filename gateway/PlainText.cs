namespace Gateway;

/// <summary>Users' text for terminals, logs and mail headers.</summary>
internal static class PlainText
{
    /// <summary>Replaces all that is not <see cref="IsPlain"/>. Returns the same object if there is none.</summary>
    public static string Of(string text) => text.All(IsPlain) ? text : string.Concat(text.Select(letter => IsPlain(letter) ? letter : '?'));

    /// <summary>False for what breaks lines, moves a cursor, or turns the direction of the text around it.</summary>
    public static bool IsPlain(char letter) =>
        !char.IsControl(letter) && letter is not (>= '\u2028' and <= '\u202E' or >= '\u2066' and <= '\u2069');
}
