using Gateway.FileSystem;
using Gateway.FileSystem.Names;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Services;
using Gateway.FileSystem.Trees;
using Gateway.Protocol.Smb2.Information;
using Gateway.Smb.Names;

namespace Gateway.Smb.Directories;

/// <summary>
/// The position of the enumeration of an open directory (MS-SMB2 3.3.1.10 EnumerationLocation and EnumerationSearchPattern). Encodes
/// entries into the response while the file system walks over them.
/// </summary>
/// <remarks>
/// Threading: only for a caller that has entered by <see cref="EnterAsync"/>. Two requests on one open run one after the other, because
/// each begins where the other ended.
/// </remarks>
internal sealed class DirectoryScan : DirectoryVisitor, IDisposable
{
    /// <summary>How many entries are visited in one snapshot. After that, other requests get their turn, and CANCEL is checked.</summary>
    private const int EntriesPerTurn = 4096;

    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly EntryNames _names = new();
    private DirectoryListing _listing = null!;
    private DirectoryRecordWriter _writer;
    private Memory<byte> _output;
    private int _visited;
    private ulong? _endCookie;

    /// <summary>The cookie of the last entry that was returned.</summary>
    public ulong Cookie { get; private set; }

    /// <summary>Null before the first query.</summary>
    public WildcardPattern? Pattern { get; private set; }

    /// <summary>Set when the pattern names a single entry, which is then looked up and not searched for.</summary>
    public string? SoleName { get; private set; }

    /// <summary>True when there is nothing after the cookie.</summary>
    public bool IsAtEnd { get; private set; }

    /// <summary>True when an entry did not fit, or no more are wanted.</summary>
    public bool IsFull { get; private set; }

    public int Count => _writer.Count;

    public int OutputBytes => _writer.Length;

    /// <summary>A reader needs the attributes too, because whether a link is shown depends on where it leads.</summary>
    public override bool WantsAttributes => _listing.InformationClass != FileInformationClass.Names || Reader is not null;

    public override SecurityToken? Reader => _listing.Reader;

    public ValueTask EnterAsync(CancellationToken cancellation)
    {
        var entered = _turn.WaitAsync(cancellation);
        return entered.IsCompletedSuccessfully ? ValueTask.CompletedTask : new ValueTask(entered);
    }

    public void Leave() => _turn.Release();

    public void Dispose() => _turn.Dispose();

    /// <summary>Begins again at the first entry, with another pattern.</summary>
    public void Restart(ReadOnlySpan<char> pattern)
    {
        var isSole = !WildcardPattern.HasWildcards(pattern) && pattern is not ("." or "..");
        Pattern = new WildcardPattern(pattern);
        SoleName = isSole ? pattern.ToString() : null;
        Cookie = 0;
        _endCookie = null;
        IsAtEnd = false;
    }

    /// <summary>Begins a response.</summary>
    public void Begin(DirectoryListing listing, Memory<byte> output)
    {
        _listing = listing;
        _output = output;
        _writer = new DirectoryRecordWriter(listing.InformationClass);
        IsFull = false;
        _visited = 0;
    }

    /// <summary>Continues with the directory until the output is full, there are no more entries, or the request is cancelled.</summary>
    public async ValueTask<FileStatus> FillAsync(
        TreeServices files, InodeId directory, Caller caller, CancellationToken cancellation)
    {
        if (SoleName is { } name) return await LookUpAsync(files, directory, name, cancellation);

        while (!IsAtEnd && !IsFull && !cancellation.IsCancellationRequested)
        {
            _visited = 0;
            var read = await files.Directories.ListAsync(directory, Cookie, this, caller, cancellation);
            if (read.Status != FileStatus.Ok) return read.Status;
            IsAtEnd = read.EndOfDirectory;
        }

        return FileStatus.Ok;
    }

    /// <summary>Looks up the one entry that a pattern without wildcards names. Searching a large directory for it would be slow.</summary>
    private async ValueTask<FileStatus> LookUpAsync(
        TreeServices files, InodeId directory, string name, CancellationToken cancellation)
    {
        if (IsAtEnd) return FileStatus.Ok;

        var stored = SmbNames.FromWire(name);
        var isName = stored.Length is > 0 and <= FileSystemLimits.NameBytesMax;
        var walk = isName
            ? await files.Paths.WalkAsync(directory, [stored], _listing.Match, null, cancellation)
            : default(WalkResult) with { Status = FileStatus.NoEntry };
        if (walk.Status is not (FileStatus.Ok or FileStatus.NoEntry)) return walk.Status;

        var isShown = walk.Status == FileStatus.Ok;
        var (found, shownName) = isShown ? (walk.Attributes, walk.Names[0]) : (default, stored);
        if (!isShown) isShown = files.TryFindUnlisted(directory, stored, out found);
        if (isShown && Reader is { } reader)
        {
            var status = await (FileTree.Of(found) ?? files).Security.CheckReadableAsync(found.Inode, reader, cancellation);
            if (status == FileStatus.Unavailable) return status;
            isShown = status == FileStatus.Ok;
        }

        IsAtEnd = !isShown || AddSole(shownName.Span, found);
        return FileStatus.Ok;
    }

    public override ulong ChooseEnd(ulong proposed) => _endCookie ??= proposed;

    public override bool Visit(in DirectoryEntry entry)
    {
        // The cookie does not move, so the next turn begins with this entry.
        if (_visited++ == EntriesPerTurn) return false;

        var name = _names.Show(entry.Name);
        var isShown = entry.IsReadable && _listing.DropBox?.Shows(entry.FileId, entry.Type) != false;
        if (isShown && IsMatch(name, entry.Name) && !Add(name, entry.Name, Attributes(entry), entry.FileId))
            return false;

        Cookie = entry.Cookie;
        return !IsFull;
    }

    private bool AddSole(ReadOnlySpan<byte> storedName, in InodeAttributes attributes) =>
        Add(_names.Show(storedName), storedName, attributes, attributes.FileId);

    /// <summary>The pattern is tried on the short name too (MS-FSA 2.1.5.6.3.1).</summary>
    private bool IsMatch(ReadOnlySpan<char> name, ReadOnlySpan<byte> stored) =>
        Pattern!.IsMatch(name)
        || (_names.ShowShort(stored) is { IsEmpty: false } shortName && Pattern.IsMatch(shortName))
        || (stored[^1] is (byte)'.' or (byte)' ' && IsMatchUnmapped(name, (char)stored[^1]));

    /// <summary>A dot or space at the end is listed as a private character, but a client may have created it as it is.</summary>
    private bool IsMatchUnmapped(ReadOnlySpan<char> name, char last)
    {
        Span<char> unmapped = stackalloc char[name.Length];
        name.CopyTo(unmapped);
        unmapped[^1] = last;
        return Pattern!.IsMatch(unmapped);
    }

    // Clients must not see anything above the share's root.
    private InodeAttributes? Attributes(in DirectoryEntry entry) =>
        _listing.ShareRoot is { } root && FileName.IsDotDot(entry.Name) ? root : entry.Attributes;

    private bool Add(
        ReadOnlySpan<char> name, ReadOnlySpan<byte> stored, in InodeAttributes? attributes, ulong inode)
    {
        var record = new DirectoryRecord { Name = name, FileId = inode };
        if (attributes is { } known)
        {
            if (!_listing.TryFollow(stored, known, out var target)) return true;
            record = Describe(name, stored, _listing.Hidden.Show(name, known), target);
        }

        if (!_writer.TryAdd(_output.Span, record))
        {
            IsFull = true;
            return false;
        }

        if (_listing.Apple is { } apple && attributes is { } shown)
            apple.Note(_output.Span[_writer.LastRecord..], _writer.LastRecord, stored, shown);
        IsFull = _listing.SingleEntry;
        return true;
    }

    private DirectoryRecord Describe(
        ReadOnlySpan<char> name, scoped ReadOnlySpan<byte> stored, scoped in InodeAttributes attributes, InodeAttributes? target)
    {
        var shown = target ?? attributes;
        return new DirectoryRecord
        {
            Name = name,
            FileId = attributes.FileId,
            CreationTime = shown.BirthTime.ToFileTime(),
            LastAccessTime = shown.AccessTime.ToFileTime(),
            LastWriteTime = shown.ShownModifyTime().ToFileTime(),
            ChangeTime = shown.ShownChangeTime().ToFileTime(),
            EndOfFile = shown.EndOfFile(),
            AllocationSize = shown.AllocationSize(),
            FileAttributes = attributes.ToSmbOfLink(target),
            EaSize = attributes.ExtendedAttributeBytes,
            ReparseTag = attributes.ReparseTag(),
            ShortName = _listing.WantsShortNames ? _names.ShowShort(stored) : default,
        };
    }
}
