using System.Text;
using Gateway.FileSystem;
using Gateway.FileSystem.Names;
using Gateway.Smb.Names;

namespace Gateway.Smb.Directories;

/// <summary>Converts the names of one entry at a time for a listing.</summary>
internal sealed class EntryNames
{
    /// <summary>A name of 255 bytes has no more characters than that.</summary>
    private const int NameCharsMax = FileSystemLimits.NameBytesMax + 1;

    private readonly char[] _name = new char[NameCharsMax];
    private readonly char[] _shortName = new char[ShortName.BytesMax];

    /// <summary>The wire form of a stored name. Valid until the next call.</summary>
    public ReadOnlySpan<char> Show(scoped ReadOnlySpan<byte> stored)
    {
        // The name mapping would escape a trailing dot, which only these two names may have.
        if (!IsDots(stored)) return _name.AsSpan(0, SmbNames.ToWire(stored, _name));
        _name.AsSpan(0, stored.Length).Fill('.');
        return _name.AsSpan(0, stored.Length);
    }

    /// <summary>The short name, valid until the next call. Empty for a name that needs none.</summary>
    public ReadOnlySpan<char> ShowShort(scoped ReadOnlySpan<byte> stored)
    {
        if (IsDots(stored) || ShortName.IsShort(stored)) return default;
        Span<byte> made = stackalloc byte[ShortName.BytesMax];
        return _shortName.AsSpan(0, Encoding.ASCII.GetChars(made[..ShortName.Make(stored, made)], _shortName));
    }

    private static bool IsDots(ReadOnlySpan<byte> stored) => FileName.IsDot(stored) || FileName.IsDotDot(stored);
}
