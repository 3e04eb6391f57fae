using System.IO.Enumeration;
using System.Text;
using Gateway.FileSystem;

namespace Gateway.Administration.Api.Files;

/// <summary>A search by name, in any case: for a part of the name, or with <c>*</c> and <c>?</c> for all of it.</summary>
internal sealed class NameFilter(string text)
{
    /// <summary>Null without wildcards. A backslash would escape the next character.</summary>
    private readonly string? _pattern = text.AsSpan().ContainsAny('*', '?') ? text.Replace(@"\", @"\\", StringComparison.Ordinal) : null;

    public bool Matches(ReadOnlySpan<byte> name)
    {
        if (text.Length == 0) return true;

        Span<char> buffer = stackalloc char[FileSystemLimits.NameBytesMax];
        ReadOnlySpan<char> letters = buffer[..Encoding.UTF8.GetChars(name, buffer)];
        return _pattern is null
            ? letters.Contains(text, StringComparison.OrdinalIgnoreCase)
            : FileSystemName.MatchesSimpleExpression(_pattern, letters);
    }
}
