using System.Text;

namespace Gateway.Settings;

/// <summary>
/// Text written by people, as editors and shells save it: UTF-8, UTF-16 or UTF-32. Text in another code page cannot be recognised and would
/// be misread silently, so it is refused.
/// </summary>
internal static class WrittenText
{
    private const char Mark = '\uFEFF';
    private const char Misread = '\uFFFD';

    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not read the file.</exception>
    /// <exception cref="InvalidDataException">The file is not text in a supported encoding. The message says where.</exception>
    public static string ReadFile(string path) =>
        Directory.Exists(path) ? throw new IOException("it is a directory") : Decode(File.ReadAllBytes(path));

    /// <inheritdoc cref="ReadFile"/>
    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        var (encoding, markBytes) = EncodingOf(bytes);
        var text = bytes[markBytes..];
        try
        {
            return encoding.GetString(text);
        }
        catch (DecoderFallbackException error)
        {
            var line = text[..Math.Clamp(error.Index, 0, text.Length)].Count((byte)'\n') + 1;
            throw new InvalidDataException($"line {line} is not valid {encoding.WebName.ToUpperInvariant()}: save it as UTF-8", error);
        }
    }

    /// <summary>The first line of typed or piped input; null when there is none.</summary>
    /// <exception cref="SettingException">The input is not in the encoding in which it is read.</exception>
    public static string? ReadLine(TextReader input)
    {
        var line = input.ReadLine()?.TrimStart(Mark);
        return line is null || !line.AsSpan().ContainsAny(Misread, '\0')
            ? line
            : throw new SettingException("standard input is not UTF-8: send it as UTF-8");
    }

    // UTF-16 is recognised without a byte order mark too: all text that we read begins with an ASCII character, so
    // one of the first two bytes is 0.
    private static (Encoding Encoding, int MarkBytes) EncodingOf(ReadOnlySpan<byte> bytes) => bytes switch
    {
        [0xEF, 0xBB, 0xBF, ..] => (Utf8, 3),
        [0xFF, 0xFE, 0, 0, ..] => (new UTF32Encoding(bigEndian: false, byteOrderMark: true, throwOnInvalidCharacters: true), 4),
        [0, 0, 0xFE, 0xFF, ..] => (new UTF32Encoding(bigEndian: true, byteOrderMark: true, throwOnInvalidCharacters: true), 4),
        [0xFF, 0xFE, ..] => (Utf16(isBigEndian: false), 2),
        [0xFE, 0xFF, ..] => (Utf16(isBigEndian: true), 2),
        [not 0, 0, ..] => (Utf16(isBigEndian: false), 0),
        [0, not 0, ..] => (Utf16(isBigEndian: true), 0),
        _ => (Utf8, 0),
    };

    private static UnicodeEncoding Utf16(bool isBigEndian) => new(isBigEndian, byteOrderMark: true, throwOnInvalidBytes: true);
}
