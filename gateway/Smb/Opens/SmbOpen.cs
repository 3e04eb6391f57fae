using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.Protocol.Smb2;
using Gateway.Smb.Apple;
using Gateway.Smb.Pipes;
using Gateway.Smb.Sessions;
using Gateway.Smb.Trees;

namespace Gateway.Smb.Opens;

/// <summary>An open of a client: a file, directory or pipe (MS-SMB2 3.3.1.10).</summary>
/// <remarks>
/// Threading: any. State changes take the open's own lock, and exactly one caller ends it. The per-open state of each command is in a
/// separate part of this class.
/// </remarks>
internal sealed partial class SmbOpen
{
    private readonly SmbOpenTable _table;
    private readonly Lock _sync = new();
    private volatile State _state = State.Opening;
    private List<Action>? _closing;
    private volatile TreeConnect? _tree;
    private volatile SmbSession? _session;

    public SmbOpen(SmbOpenTable table, FileId id, TreeConnect tree)
    {
        _table = table;
        Id = id;
        Share = tree.Share;
        _tree = tree;
        _session = tree.Session;
        _user = tree.Session.User;
        ClientGuid = tree.Session.ClientGuid;
        Queries = new QueryState(this);
    }

    /// <summary>A persistent or saved open of an earlier epoch, which waits for its client.</summary>
    public SmbOpen(SmbOpenTable table, FileId id, Share share, Open file, PersistentGrant grant)
    {
        _table = table;
        _state = State.Away;
        Id = id;
        Share = share;
        ClientGuid = file.Client;
        File = file;
        Action = (CreateAction)file.Action;
        AppInstanceId = grant.Application;
        AppInstanceVersion = grant.ApplicationVersion;
        Durable = new DurableGrant(
            grant.CreateGuid == Guid.Empty ? 1 : 2, grant.Timeout, grant.CreateGuid, file.Token.User, IsPersistent: !grant.IsSaved);
        _restored = file.Persistence;
        Queries = new QueryState(this);
    }

    private enum State
    {
        /// <summary>Its CREATE is not answered.</summary>
        Opening,
        Connected,

        /// <summary>A durable open that waits for its client.</summary>
        Away,
        Closed,
    }

    /// <summary>Constant for the life of the open, including across reconnects.</summary>
    public FileId Id { get; }

    /// <summary>The same for every tree through which the open is connected.</summary>
    public Share Share { get; }

    /// <summary>
    /// Changes when a durable open is reconnected. Must not be read for an open that has not been reconnected since the server started.
    /// </summary>
    public TreeConnect Tree => _tree ?? throw new InvalidOperationException("No client has reconnected the open.");

    /// <summary>True if the open was created or reconnected through this tree.</summary>
    public bool IsOf(TreeConnect tree) => _tree == tree;

    /// <summary>Null while a durable open waits for its client.</summary>
    public SmbSession? Session => _session;

    /// <summary>The ClientGuid of the connection that created it.</summary>
    public Guid ClientGuid { get; }

    /// <summary>Null for a pipe.</summary>
    public Open? File { get; private set; }

    /// <summary>Null for files and directories.</summary>
    public Pipe? Pipe { get; private set; }

    /// <summary>Requests that name the open.</summary>
    public ChannelSequence Channels { get; } = new();

    /// <summary>What the CREATE did, for its replay.</summary>
    public CreateAction Action { get; private set; }

    /// <summary>The state of the commands that query and set information.</summary>
    public QueryState Queries { get; }

    /// <summary>Listings through the open include the Finder's attributes.</summary>
    public bool ReadsAppleAttributes => _session is { ReadsAppleAttributes: true };

    /// <inheritdoc/>
    public NameMatch NameMatch => AppleNames.MatchOf(Session);

    public DirectoryWatch Changes { get; } = new();

    /// <summary>The share hides files of this name.</summary>
    public bool IsHiddenByName => File is { } file && Share.Hidden.Contains(file.Name.Span);

    /// <summary>
    /// Runs the action when the open ends, or immediately if it has ended. Used to cancel waiting requests. The action must not throw.
    /// </summary>
    public void OnClosing(Action action)
    {
        lock (_sync)
        {
            if (_state != State.Closed)
            {
                (_closing ??= []).Add(action);
                return;
            }
        }

        action();
    }

    /// <summary>Removes an action of <see cref="OnClosing"/>.</summary>
    public void RemoveClosing(Action action)
    {
        lock (_sync)
        {
            _closing?.Remove(action);
        }
    }

    /// <summary>Ends the open; only the first call does anything. As <see cref="Gateway.FileSystem.Opens.Open.CloseAsync"/>.</summary>
    public ValueTask<FileStatus> CloseAsync() => TryEnd() ? TearDownAsync() : new(FileStatus.Ok);

    /// <summary>
    /// The CREATE succeeded. False when session or tree ended meanwhile: then the caller closes what it opened.
    /// </summary>
    internal bool TryConnect(Open file, CreateAction action)
    {
        lock (_sync)
        {
            if (_state != State.Opening)
                return false;
            File = file;
            Action = action;
            _state = State.Connected;
        }

        CatchUp();
        return true;
    }

    /// <inheritdoc cref="TryConnect(Open, CreateAction)"/>
    internal bool TryConnect(Pipe pipe)
    {
        lock (_sync)
        {
            if (_state != State.Opening)
                return false;
            Pipe = pipe;
            Action = CreateAction.Opened;
            _state = State.Connected;
        }

        CatchUp();
        return true;
    }

    /// <summary>The attributes as clients of this share see them.</summary>
    public InodeAttributes Show(in InodeAttributes attributes)
    {
        var shown = attributes with { Size = AppleStreams.ShownSize(Share, File!, attributes.Size) };
        return IsHiddenByName ? shown with { Dos = shown.Dos | DosAttributes.Hidden } : shown;
    }

    /// <summary>True for the one caller that ends the open; it continues with <see cref="TearDownAsync"/>.</summary>
    private bool TryEnd(State? only = null)
    {
        lock (_sync)
        {
            if (_state == State.Closed || (only is { } required && _state != required))
                return false;
            _state = State.Closed;
            _timer?.Dispose();
            _timer = null;
            return true;
        }
    }

    private async ValueTask<FileStatus> TearDownAsync()
    {
        Leave();
        Pipe?.Dispose();
        return File is { } file ? await file.CloseAsync() : FileStatus.Ok;
    }

    /// <summary>Removes a closed open from everything except the file.</summary>
    private void Leave()
    {
        _table.Remove(this);
        List<Action>? closing;
        lock (_sync)
        {
            closing = _closing;
            _closing = null;
        }

        closing?.ForEach(action => action());
    }
}
