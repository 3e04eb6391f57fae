using System.Buffers.Binary;
using System.Text;

namespace Gateway.Protocol.Kerberos;

/// <summary>One key of a keytab.</summary>
/// <param name="Name">The principal without its realm, such as <c>cifs/files.corp.test</c>.</param>
/// <param name="Type">The encryption type of RFC 3961.</param>
public sealed record KeytabEntry(string Realm, string Name, uint Version, int Type, ReadOnlyMemory<byte> Key)
{
    public const int Aes128 = 17;
    public const int Aes256 = 18;

    /// <summary>The types of RFC 3962 and RFC 8009.</summary>
    public static bool IsAes(int type) => type is >= Aes128 and <= 20;
}

/// <summary>The keytab file of MIT Kerberos, version 2. Heimdal and ktpass write the same.</summary>
/// <remarks>
/// <code>
/// 5 | 2 | entries: size (4; negative for a hole) | parts (2) | realm | parts | name type (4) | time (4) | version (1) | type (2) | key
///                  | version (4, optional)
/// </code>
/// Numbers are big-endian. Texts and the key follow their length (2).
/// </remarks>
public static class Keytab
{
    public const int BytesMax = 64 << 10;

    public static bool TryParse(ReadOnlySpan<byte> file, out IReadOnlyList<KeytabEntry> entries)
    {
        entries = [];
        if (file.Length > BytesMax || file is not [5, 2, .. var rest]) return false;

        var found = new List<KeytabEntry>();
        while (!rest.IsEmpty)
        {
            if (!BinaryPrimitives.TryReadInt32BigEndian(rest, out var size) || Math.Abs((long)size) > rest.Length - 4) return false;
            if (size == 0) break;

            if (size > 0)
            {
                if (ReadEntry(rest.Slice(4, size)) is not { } entry) return false;
                found.Add(entry);
            }

            rest = rest[(4 + Math.Abs(size))..];
        }

        entries = found;
        return true;
    }

    public static byte[] Write(IEnumerable<KeytabEntry> entries)
    {
        const int PrincipalName = 1;
        List<byte> file = [5, 2];
        foreach (var entry in entries)
        {
            var parts = entry.Name.Split('/');
            byte[] body =
            [
                .. Number(parts.Length, 2), .. parts.Prepend(entry.Realm).SelectMany(text => Counted(Encoding.UTF8.GetBytes(text))),
                .. Number(PrincipalName, 4), .. Number(0, 4), .. Number(entry.Version, 1), .. Number(entry.Type, 2),
                .. Counted(entry.Key.Span), .. Number(entry.Version, 4),
            ];
            file.AddRange([.. Number(body.Length, 4), .. body]);
        }

        return [.. file];
    }

    private static KeytabEntry? ReadEntry(ReadOnlySpan<byte> rest)
    {
        if (!BinaryPrimitives.TryReadUInt16BigEndian(rest, out var parts) || parts == 0) return null;

        rest = rest[2..];
        var texts = new List<string>();
        while (texts.Count <= parts)
        {
            if (!TryReadCounted(ref rest, out var text)) return null;
            texts.Add(Encoding.UTF8.GetString(text));
        }

        if (rest.Length < 11) return null;

        var (version, type) = ((uint)rest[8], BinaryPrimitives.ReadInt16BigEndian(rest[9..]));
        rest = rest[11..];
        if (!TryReadCounted(ref rest, out var key)) return null;
        if (BinaryPrimitives.TryReadUInt32BigEndian(rest, out var whole) && whole != 0) version = whole;
        return new KeytabEntry(texts[0], string.Join('/', texts.Skip(1)), version, type, key);
    }

    private static bool TryReadCounted(ref ReadOnlySpan<byte> rest, out byte[] value)
    {
        value = [];
        if (!BinaryPrimitives.TryReadUInt16BigEndian(rest, out var length) || length > rest.Length - 2) return false;

        value = rest.Slice(2, length).ToArray();
        rest = rest[(2 + length)..];
        return true;
    }

    private static byte[] Counted(ReadOnlySpan<byte> value) => [.. Number(value.Length, 2), .. value];

    private static byte[] Number(long value, int bytes)
    {
        Span<byte> all = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(all, value);
        return all[^bytes..].ToArray();
    }
}
