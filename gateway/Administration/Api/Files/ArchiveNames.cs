using System.Buffers;
using System.Text;
using Gateway.Smb.Names;

namespace Gateway.Administration.Api.Files;

/// <summary>
/// Names the entries of a ZIP file. Different paths get different names, and no name leaves the folder that it is unpacked in. What cannot
/// stay becomes the private-use character that SMB shows for it (ADR 10), or else one for each of its bytes.
/// </summary>
internal static class ArchiveNames
{
    /// <param name="isFirst">The name begins a path.</param>
    public static string Of(ReadOnlySpan<byte> name, bool isFirst)
    {
        var text = new StringBuilder(name.Length);
        while (!name.IsEmpty)
        {
            var isText = Rune.DecodeFromUtf8(name, out var letter, out var length) == OperationStatus.Done;

            // Windows reads a backslash as a separator, and a colon after the first letter as a drive.
            var isDrive = letter.Value == ':' && isFirst && text.Length == 1;
            if (letter.Value is < ' ' or '\\' || isDrive) text.Append(SmbNames.ToWire(name[..1]));
            else if (isText && !Rune.IsControl(letter) && !SmbNames.IsReserved(letter.Value)) text.Append(letter);
            else foreach (var one in name[..length]) text.Append(SmbNames.Escape(one));

            name = name[length..];
        }

        return text.ToString();
    }
}
