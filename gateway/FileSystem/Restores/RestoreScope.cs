using Gateway.FileSystem.History;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Restores;

/// <summary>What the plan of a restore reads: the historical rows, and the current ones as they are committed at each call.</summary>
/// <param name="backup">Null for a restore from the history.</param>
internal sealed class RestoreScope(IVolumeStore store, IRowReader past, RestoreJob job, IBackedUpFiles? backup = null)
{
    private const int EntriesPerRead = 500;

    private Ancestry _ancestry = new();

    public RestoreJob Job => job;

    public RestoreExclusions Exclusions { get; } = new(store, past, job) { Gaps = backup is null ? null : new(store, past, backup) };

    public ListSources ListSources { get; private set; } = new(store, past);

    public IRowReader Historical => past;

    /// <summary>The current directory that is restored. Its number is 0 until there is one.</summary>
    public RestoredInode Top { get; set; } = new();

    /// <summary>For the check of one entry.</summary>
    public Ancestry UseAncestry() => _ancestry = _ancestry.Renew();

    /// <summary>Call after each commit, so that a directory that was closed or moved meanwhile stops a user's restore.</summary>
    public void ForgetAncestry() => (_ancestry, ListSources) = (new Ancestry(), new ListSources(store, past));

    public InodeVersion ReadHistory(ulong number) =>
        InodeVersion.Read(past, number) ?? throw new InvalidDataException("A directory entry refers to a missing inode.");

    /// <summary>True for <c>/claims</c>, which a restore of the whole volume leaves as it is (ADR 48).</summary>
    public bool Spares(RestoredInode directory, byte[] name)
    {
        if (directory.Number != InodeId.RootInode) return false;

        using var rows = store.OpenSnapshot();
        return ClaimRows.Pins(rows, directory.Number, name);
    }

    public bool WasThere(ulong number) => number < job.FirstNew && InodeRows.TryGet(past, number, out _);

    /// <summary>True for a file that would have to be copied from a backup, which lacks a part of it.</summary>
    public bool IsAbsent(ulong source, InodeVersion then, PresentInode? present) =>
        Exclusions.Gaps?.Lacks(source, then.Inode) == true && !(present?.Number == source && HasContentOf(present, source, then));

    /// <inheritdoc cref="DroppedVersions"/>
    public bool WasDropped(ulong file)
    {
        // The slices of a backup are its own, whatever the history has done with those of the same ids.
        if (backup is not null) return false;

        using var rows = store.OpenSnapshot();
        return DroppedVersions.Contains(rows, past, file);
    }

    public PresentInode? Find(ulong number)
    {
        using var rows = store.OpenSnapshot();
        return Find(rows, number);
    }

    public PresentInode? Find(RestorePlace place) => place.Directory.IsNew ? null : Find(place.Directory.Number, place.Name);

    public PresentInode? Find(ulong directory, byte[] name)
    {
        using var rows = store.OpenSnapshot();
        return InodeRows.TryGetLink(rows, directory, name, out var link) ? Find(rows, link.Inode) : null;
    }

    /// <summary>An inode as it is now, or with its last permissions if it was deleted. Null for a copy from the history.</summary>
    public InodeVersion? FindLatest(ulong number)
    {
        if (job.IsCopy && backup is null) return null;

        using var rows = store.OpenSnapshot();
        var latest = InodeVersion.Read(new LatestRows(rows, null), number);
        return backup is null || latest?.Inode.Generation == ReadHistory(number).Inode.Generation ? latest : null;
    }

    /// <summary>The directory in which an inode is now, or last was; 0 if that is not known.</summary>
    public ulong FindLastDirectory(ulong number)
    {
        using var rows = store.OpenSnapshot();
        return NameRows.TryGetPlace(rows, number, out var directory, out _) ? directory
            : Tombstone.TryGet(rows, number, out var tombstone) ? tombstone.Directory
            : 0;
    }

    /// <summary>
    /// Another inode of the same type that has the name or had it last: in the present directory, or else in that of the restored time.
    /// </summary>
    public (ulong Number, InodeVersion Version)? FindLaterHolder(RestorePlace place, ulong source, InodeVersion then)
    {
        if (job.IsCopy) return null;

        using var rows = store.OpenSnapshot();
        var latest = new LatestRows(rows, null);
        var found = (place.Directory.IsNew ? null : latest.FindHolder(place.Directory.Number, place.Name))
            ?? (NameRows.TryGetPlace(past, source, out var directory, out _) ? latest.FindHolder(directory, place.Name) : null);
        return found is { } holder && holder != source && InodeVersion.Read(latest, holder) is { } last
            && last.Inode.Type == then.Inode.Type
            ? (holder, last)
            : null;
    }

    /// <summary>The permissions that a restore to a free name takes back: those of its last holder, or else of the inode itself.</summary>
    public InodeVersion? FindReverted(RestorePlace place, ulong source, InodeVersion then) => job.KeepsPermissions ? null
        : FindLaterHolder(place, source, then) is var (_, last) && !then.HasPermissionsOf(last) ? last
        : FindLatest(source);

    public bool HasContentOf(PresentInode present, ulong source, InodeVersion then)
    {
        using var rows = store.OpenSnapshot();
        return HistoryContent.AreEqual(past, source, then, rows, present.Number, present.Version, IsSame);
    }

    public IEnumerable<(byte[] Name, NameLink Link)> ListHistory(ulong directory) =>
        List(cookie => InodeRows.ListEntries(past, directory, EntriesPerRead, cookie)).Select(entry => Check(directory, entry));

    public IEnumerable<(byte[] Name, NameLink Link)> ListPresent(ulong directory) => List(cookie =>
    {
        using var rows = store.OpenSnapshot();
        return InodeRows.ListEntries(rows, directory, EntriesPerRead, cookie);
    });

    /// <summary>About how many names the restore visits: those of the restored version, and the present ones that it lacks.</summary>
    public long CountNames(CancellationToken cancellation)
    {
        ulong claims;
        using (var rows = store.OpenSnapshot()) claims = ClaimRows.Top(rows);
        var count = 1 + TreeWalk.Below(job.Source, store, past, one => one != claims, cancellation).LongCount();
        if (job.IsCopy || (job.Directory == 0 ? InodeId.RootInode : Find(job.Directory, job.Name)?.Number) is not { } top) return count;

        return count + TreeWalk.Below(top, store, null, one => one != claims, cancellation)
            .LongCount(one => one.Link.Inode < job.FirstNew && !InodeRows.TryGetLink(past, one.Directory, one.Name, out _));
    }

    /// <summary>True for a directory that was below the restored one then. It is moved back.</summary>
    public bool IsWanted(ulong directory) =>
        job.FollowsInodes && directory != job.Source && directory != Top.Number
        && Ancestors.Attached(past, directory).Any(one => one.Number == job.Source) && !Exclusions.Pins(directory);

    /// <summary>True for a current directory that can be moved without changing anything outside the restored one.</summary>
    public bool IsMovable(ulong directory)
    {
        if (!job.FollowsInodes || directory == Top.Number || Exclusions.Pins(directory)) return false;

        using var rows = store.OpenSnapshot();
        return Ancestors.Attached(rows, directory).Any(one => one.Number == Top.Number || (one.Inode.Flags & InodeFlags.IsUnnamed) != 0);
    }

    /// <summary>True for a deleted directory that can be restored with its old number.</summary>
    public bool CanReturn(ulong directory)
    {
        using var rows = store.OpenSnapshot();
        return job.FollowsInodes && !InodeRows.TryGet(rows, directory, out _) && Tombstone.TryGet(rows, directory, out _);
    }

    // The data version of a restored site may repeat one of the old site. What this job has copied has other slices than its source.
    private bool IsSame(ulong source, in Inode then, ulong number, in Inode now) => then.DataVersion == now.DataVersion && (backup is null
        ? source == number
        : (then.BirthTime, then.ModifyTime) == (now.BirthTime, now.ModifyTime)
            && (number >= job.FirstNew || source == number && then.ChangeTime == now.ChangeTime));

    // Whoever has the key of a backup can forge its rows. They must not give the volume a name that no client can use, or an endless tree.
    private (byte[] Name, NameLink Link) Check(ulong directory, (byte[] Name, NameLink Link) entry)
    {
        if (backup is null) return entry;

        var (name, inode) = (entry.Name, ReadHistory(entry.Link.Inode).Inode);
        return FileName.Check(name) == FileStatus.Ok && !FileName.IsDot(name) && !FileName.IsDotDot(name) && !inode.IsStream
            && (!inode.IsDirectory || inode.Parent == directory && entry.Link.Inode != InodeId.RootInode)
            ? entry
            : throw new InvalidDataException("A directory entry is malformed.");
    }

    private static PresentInode? Find(IRowReader rows, ulong number) =>
        InodeVersion.Read(rows, number) is { } version
            ? new PresentInode(number, version, HistoryContent.StreamsOf(rows, number, version.Inode).Count)
            : null;

    private static IEnumerable<(byte[] Name, NameLink Link)> List(Func<ulong, List<(byte[] Name, NameLink Link)>> readFrom)
    {
        for (var page = readFrom(0); page.Count > 0; page = page.Count < EntriesPerRead ? [] : readFrom(page[^1].Link.Cookie + 1))
        {
            foreach (var entry in page) yield return entry;
        }
    }
}
