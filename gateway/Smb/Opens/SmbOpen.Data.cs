using Gateway.FileSystem;
using Gateway.Smb.Apple;

namespace Gateway.Smb.Opens;

// The CHANGE_NOTIFY state of an open, and how its share shows the file.
internal sealed partial class SmbOpen
{
    /// <inheritdoc/>
    public NameMatch NameMatch => AppleNames.MatchOf(Session);

    public DirectoryWatch Changes { get; } = new();

    /// <summary>The share hides files of this name.</summary>
    public bool IsHiddenByName => File is { } file && Share.Hidden.Contains(file.Name.Span);

    /// <summary>The attributes as clients of this share see them.</summary>
    public InodeAttributes Show(in InodeAttributes attributes)
    {
        var shown = attributes with { Size = AppleStreams.ShownSize(Share, File!, attributes.Size) };
        return IsHiddenByName ? shown with { Dos = shown.Dos | DosAttributes.Hidden } : shown;
    }
}
