using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.Protocol.Smb2.Information;
using Gateway.Smb.Names;
using Gateway.Smb.Opens;

namespace Gateway.Smb.Directories;

/// <summary>The options of one QUERY_DIRECTORY.</summary>
internal sealed class DirectoryListing
{
    public required FileInformationClass InformationClass { get; init; }

    public bool SingleEntry { get; init; }

    /// <summary>The attributes of the directory if it is the root of the share. The entry ".." then shows them too.</summary>
    public InodeAttributes? ShareRoot { get; init; }

    /// <summary>How a pattern without wildcards is looked up.</summary>
    public NameMatch Match { get; init; } = NameMatch.IgnoreCase;

    /// <summary>Names that are shown as hidden.</summary>
    public HiddenNames Hidden { get; init; } = HiddenNames.None;

    /// <summary>Set when only what this user may read is shown.</summary>
    public SecurityToken? Reader { get; init; }

    /// <summary>Set when a search shows no files of other clients.</summary>
    public DropBox? DropBox { get; init; }

    /// <summary>Set when symbolic links are followed.</summary>
    public ListedLinks? Links { get; init; }

    /// <summary>False for macOS, which follows links by itself, and takes the times in the listing for those of the link.</summary>
    public bool ShowsTargets { get; init; } = true;

    /// <summary>Set for clients that have enabled READDIR_ATTR.</summary>
    public AppleListing? Apple { get; init; }

    public bool WantsShortNames => Apple is null && InformationClass is FileInformationClass.BothDirectory
        or FileInformationClass.IdBothDirectory
        or FileInformationClass.IdExtdBothDirectory;

    /// <summary>Finds the target of an entry that is a link. False when the link leads to something that the reader is not shown.</summary>
    public bool TryFollow(ReadOnlySpan<byte> name, in InodeAttributes entry, out InodeAttributes? target)
    {
        var found = entry.Type == InodeType.SymbolicLink ? Links?.Find(name) : null;
        target = ShowsTargets ? found?.Attributes : null;
        return Reader is null || found is not { IsReadable: false };
    }

    /// <summary>Builds the options from the request, its share and its session.</summary>
    public static async ValueTask<DirectoryListing> MakeAsync(
        SmbRequest request, SmbOpen open, FileInformationClass informationClass, bool singleEntry)
    {
        var directory = open.File!;
        InodeAttributes? root = null;
        if (directory.File == request.Tree.Root)
        {
            var described = await directory.Attributes.GetAsync(request.Aborted);
            if (described.Status == FileStatus.Ok) root = described.Attributes;
        }

        var share = request.Tree.Share;
        return new DirectoryListing
        {
            InformationClass = informationClass,
            SingleEntry = singleEntry,
            Match = open.NameMatch,
            ShareRoot = root,
            Hidden = share.Hidden,
            Reader = share.IsAccessBased ? request.Session.Token : null,
            DropBox = directory.Token.DropBox,
            Links = share.FollowsLinks
                ? new ListedLinks(directory.Tree.Paths, request.Tree.Root, directory.File, request.Tree.Token)
                : null,
            ShowsTargets = !request.Session.IsApple,
            Apple = open.ReadsAppleAttributes && informationClass == FileInformationClass.IdBothDirectory
                ? new AppleListing(directory, share.IsReadOnly, share.HasAppleModes)
                : null,
        };
    }
}
