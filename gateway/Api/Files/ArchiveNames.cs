using System.Buffers;
using System.Text;
using Gateway.Smb.Names;

namespace Gateway.Api.Files;

/// <summary>
/// Names the entries of a ZIP file. Different paths get different names, and no name leaves the folder that it is unpacked in. What cannot
/// stay becomes the private-use character that SMB shows for it (ADR 10), or else one for each of its bytes.
/// </summary>
internal static class ArchiveNames
{
    public static string Of(IEnumerable<byte[]> names)
    {
        var path = new StringBuilder();
        foreach (var name in names) Append(path.Length == 0 ? path : path.Append('/'), name);
        return path.ToString();
    }

    private static void Append(StringBuilder path, ReadOnlySpan<byte> name)
    {
        while (!name.IsEmpty)
        {
            var isText = Rune.DecodeFromUtf8(name, out var letter, out var length) == OperationStatus.Done;

            // Windows reads a backslash as a separator, and a colon after the first letter as a drive.
            if (letter.Value is < ' ' or '\\' || (letter.Value == ':' && path.Length == 1)) path.Append(SmbNames.ToWire(name[..1]));
            else if (isText && !Rune.IsControl(letter) && !SmbNames.IsReserved(letter.Value)) path.Append(letter.ToString());
            else foreach (var one in name[..length]) path.Append(SmbNames.Escape(one));

            name = name[length..];
        }
    }
}
