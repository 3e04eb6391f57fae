using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Trees;
using Gateway.Protocol.Smb2;
using Gateway.Smb.Sessions;
using Gateway.Smb.Trees;

namespace Gateway.Smb.Opens;

/// <summary>All opens of the server (MS-SMB2 3.3.1.5 GlobalOpenTable).</summary>
/// <remarks>Threading: any. Requests find their open without a lock; the per-session sets are under a lock.</remarks>
internal sealed class SmbOpenTable(TimeProvider time, SmbLimits limits)
{
    private readonly ConcurrentDictionary<ulong, SmbOpen> _byVolatile = new();
    private readonly ConcurrentDictionary<ulong, SmbOpen> _byPersistent = new();
    private readonly Lock _sync = new();
    private readonly Dictionary<SmbSession, HashSet<SmbOpen>> _ofSessions = [];
    private int _away;

    /// <summary>Kept here, as the dictionary takes all its locks to count.</summary>
    private int _count;

    public int Count => Volatile.Read(ref _count);

    public ReplayTable Replays { get; } = new();

    /// <summary>The open with this id, if it is one of this session and tree.</summary>
    public bool TryGet(FileId id, SmbSession session, TreeConnect? tree, [NotNullWhen(true)] out SmbOpen? open) =>
        _byVolatile.TryGetValue(id.Volatile, out open)
        && open.Id == id
        && open.Session == session
        && (tree is null || open.IsOf(tree));

    /// <summary>The durable open that a client reconnects, identified only by the persistent half of the id.</summary>
    public bool TryGetDurable(ulong persistent, [NotNullWhen(true)] out SmbOpen? open) =>
        _byPersistent.TryGetValue(persistent, out open) && open.Durable is not null;

    /// <summary>Opens that an application created (MS-SMB2 3.3.5.9.13).</summary>
    public IEnumerable<SmbOpen> OfApplication(Guid instance) =>
        _byVolatile.Select(pair => pair.Value).Where(open => open.AppInstanceId == instance);

    /// <summary>
    /// Adds an open for a CREATE to fill in. Fails with TooManyOpenedFiles, or with the status for a session or tree that has ended.
    /// </summary>
    /// <param name="tree">The tree of the CREATE.</param>
    /// <param name="open">Null unless Success.</param>
    /// <param name="persistent">The persistent half of its id; null for any.</param>
    public NtStatus TryAdd(TreeConnect tree, out SmbOpen? open, ulong? persistent = null)
    {
        var session = tree.Session;
        open = null;
        var added = new SmbOpen(this, NewId(persistent), tree);
        lock (_sync)
        {
            var opens = _ofSessions.GetValueOrDefault(session);
            if (_count >= limits.OpensMax || opens?.Count >= limits.OpensOfSessionMax)
                return NtStatus.TooManyOpenedFiles;
            if (opens is null)
                _ofSessions.Add(session, opens = []);
            opens.Add(added);
            Interlocked.Increment(ref _count);
            _byPersistent[added.Id.Persistent] = added;
            _byVolatile[added.Id.Volatile] = added;
        }

        // Checked only after adding, so that a concurrent end of the session or tree finds the open.
        if (session.State != SmbSessionState.Ended && !tree.IsDisconnected)
        {
            open = added;
            return NtStatus.Success;
        }

        Remove(added);
        return tree.IsDisconnected ? NtStatus.NetworkNameDeleted : NtStatus.UserSessionDeleted;
    }

    /// <summary>Adopts a persistent or saved open of an earlier epoch, so that its client can reconnect.</summary>
    public void Adopt(Open file, PersistentGrant grant, Share share)
    {
        var adopted = new SmbOpen(this, NewId(grant.Id), share, file, grant);
        lock (_sync)
        {
            Interlocked.Increment(ref _count);
            _away++;
            _byPersistent[adopted.Id.Persistent] = adopted;
            _byVolatile[adopted.Id.Volatile] = adopted;
        }

        if (adopted.IsPersistent)
            adopted.AwaitReplay(grant.CreateGuid);
        file.Holder = adopted;
        if (file.IsClosed)
            adopted.Closed(file);
    }

    /// <summary>
    /// Reconnects a durable open through this tree. Returns ObjectNameNotFound if another request got there first. If the session or tree
    /// has ended meanwhile, returns the status for that, and the open keeps waiting. An open that its user could no longer make is closed.
    /// </summary>
    public async ValueTask<NtStatus> ReattachAsync(SmbOpen open, TreeConnect tree)
    {
        if (await open.AdmitAsync(tree) is not FileStatus.Ok and var refusal)
            return refusal is FileStatus.AccessDenied or FileStatus.Unavailable ? refusal.ToNtStatus() : NtStatus.ObjectNameNotFound;

        lock (_sync)
        {
            // A request that its client has given up must not hold the open for a moment: the repeated one would not find it.
            if (tree.Session.State == SmbSessionState.Ended)
                return tree.IsDisconnected ? NtStatus.NetworkNameDeleted : NtStatus.UserSessionDeleted;
            if (!open.TryReattach(tree))
                return NtStatus.ObjectNameNotFound;
            _away--;
            if (!_ofSessions.TryGetValue(tree.Session, out var opens))
                _ofSessions.Add(tree.Session, opens = []);
            opens.Add(open);
        }

        open.CatchUp();

        // Checked again, as for new opens. Otherwise the open could neither be closed nor reconnected.
        if (tree.Session.State != SmbSessionState.Ended && !tree.IsDisconnected)
            return NtStatus.Success;

        await EndAsync(tree.Session, found => found == open, keepsDurable: true);
        return tree.IsDisconnected ? NtStatus.NetworkNameDeleted : NtStatus.UserSessionDeleted;
    }

    /// <summary>The tree is disconnected: its opens are closed, the durable ones too (MS-SMB2 3.3.5.8).</summary>
    public ValueTask EndAsync(TreeConnect tree) => EndAsync(tree.Session, open => open.IsOf(tree), keepsDurable: false);

    /// <summary>The session has ended: its opens are closed, or kept for their client when they are durable.</summary>
    public ValueTask EndAsync(SmbSession session, bool keepsDurable) => EndAsync(session, _ => true, keepsDurable);

    /// <summary>
    /// The volume is no longer served here. Disconnected opens are closed too, except those with rows, which remain for the next owner.
    /// </summary>
    public async ValueTask EndAsync(FileTree volume)
    {
        foreach (var (_, open) in _byVolatile)
        {
            if (open.Share.Files != volume) continue;
            if (open.File is { IsRecorded: true }) open.Abandon();
            else await open.CloseAsync();
        }
    }

    /// <summary>Closes the disconnected opens of removed shares, persistent or not.</summary>
    public async ValueTask EndAwayAsync(IReadOnlySet<string> shares)
    {
        foreach (var (_, open) in _byVolatile)
        {
            if (open.Session is null && shares.Contains(open.Share.Name)) await open.CloseAsync();
        }
    }

    public IEnumerable<SmbOpen> ListAll() => _byPersistent.Select(open => open.Value);

    /// <summary>Forgets an open that is closed.</summary>
    internal void Remove(SmbOpen open)
    {
        if (_byVolatile.TryRemove(open.Id.Volatile, out _))
            Interlocked.Decrement(ref _count);
        _byPersistent.TryRemove(open.Id.Persistent, out _);
        open.EndReplay();
        lock (_sync)
        {
            if (open.Session is { } session)
                RemoveFrom(session, open);
            else
                _away--;
        }
    }

    /// <summary>Unguessable, because nothing else tells one client's open from another's. Zero and all ones mean no file.</summary>
    /// <param name="persistent">The persistent half; null for any.</param>
    private static FileId NewRandomId(ulong? persistent)
    {
        Span<byte> random = stackalloc byte[FileId.Bytes];
        while (true)
        {
            RandomNumberGenerator.Fill(random);
            var id = new FileId(
                persistent ?? BinaryPrimitives.ReadUInt64LittleEndian(random), BinaryPrimitives.ReadUInt64LittleEndian(random[8..]));
            if (id.Persistent is not (0 or ulong.MaxValue) && id.Volatile is not (0 or ulong.MaxValue))
                return id;
        }
    }

    private async ValueTask EndAsync(SmbSession session, Func<SmbOpen, bool> isMeant, bool keepsDurable)
    {
        SmbOpen[] ended;
        lock (_sync)
        {
            if (!_ofSessions.TryGetValue(session, out var opens))
                return;
            ended = [.. opens.Where(isMeant)];
            foreach (var open in ended)
            {
                if (!keepsDurable || !(open.IsPersistent || _away < limits.DurableOpensAwayMax) || !open.TryDetach(time))
                    continue;
                _away++;
                RemoveFrom(session, open);
            }
        }

        // The close of an open with rows waits for a commit. They share one.
        var closing = new List<Task>();
        foreach (var open in ended.Where(open => open.Session == session))
        {
            if (open.File is { IsRecorded: true }) closing.Add(open.CloseAsync().AsTask());
            else await open.CloseAsync();
        }

        await Task.WhenAll(closing);
    }

    private void RemoveFrom(SmbSession session, SmbOpen open)
    {
        if (_ofSessions.TryGetValue(session, out var opens) && opens.Remove(open) && opens.Count == 0)
            _ofSessions.Remove(session);
    }

    /// <summary>An unused id. A given persistent half must not be in use.</summary>
    private FileId NewId(ulong? persistent)
    {
        while (true)
        {
            var id = NewRandomId(persistent);
            if ((persistent is not null || !_byPersistent.ContainsKey(id.Persistent)) && !_byVolatile.ContainsKey(id.Volatile))
                return id;
        }
    }
}
