using Gateway.FileSystem.Locks;
using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Opens;

/// <summary>Adds an open to the table if the share modes and caching of other opens allow it, and grants its caching.</summary>
internal sealed class OpenAdmission(OpenTable table, OpenRequest request, bool waited)
{
    private bool _truncates;

    /// <summary>Adds the open to the table, unless something conflicts.</summary>
    public async ValueTask<Admission> EnterAsync(
        InodeAttributes file, InodeId content, Place place, AccessMask granted)
    {
        _truncates = OpenRights.Overwrites(request.Disposition);
        if (SharingRules.Accessed(granted) is var accessed and not ShareAccess.None)
            await table.Leased.YieldAsync(content, accessed, SharingRules.Denied(request.Share));
        var breaks = new BreakList();
        var admission = Enter(file.Inode, file.Type, content, place, granted, breaks);
        await breaks.SendAsync();
        return admission;
    }

    /// <summary>The same for content that is being created. It has no opens yet, so there is nothing to break or to wait for.</summary>
    public Admission EnterNew(InodeId file, InodeType type, InodeId content, Place place, AccessMask granted)
    {
        for (; ; )
        {
            var admission = Enter(file, type, content, place, granted, new BreakList());
            if (admission != default) return admission;
        }
    }

    /// <summary>Gives a new open the oplock or lease that other opens allow. Under the lock of the file.</summary>
    private static void GiveCaching(Open open, OpenRequest request, in Others others)
    {
        var asked = request.Caching;
        var content = open.Content;
        if (asked.Level == OplockLevel.None) return;

        // Directories get only leases of version 2 (MS-SMB2 3.3.5.9.11); an oplock on one makes Windows hang.
        if (open.IsDirectory && asked.Version < 2) return;

        var granted = open.Tree.Locks.Inodes.ForbidsCaching(content.Inode)
            ? LeaseState.None
            : CachingRules.Granted(content, asked, others, open.IsDirectory);
        if (asked.Level != OplockLevel.Lease)
        {
            open.Caching.Grant(CachingRules.LevelOf(granted));
            return;
        }

        var lease = content.Leases.Find(known => known.Key == asked.Key && known.Client == request.Client);
        if (lease is not null)
        {
            // Directories have no write caching, whatever is requested.
            lease.Upgrade(open.IsDirectory ? asked.State & ~LeaseState.Write : asked.State, granted);
        }
        else
        {
            lease = new Lease(content, LeaseName.Of(open, request), request.Client, asked, granted);
            if (!open.Table.TryRemember(lease)) return;
            content.Leases.Add(lease);
        }

        open.Caching.Grant(lease);
    }

    /// <summary>Returns the default when the table's entry has just been retired: the caller retries with a new one.</summary>
    private Admission Enter(
        InodeId file, InodeType type, InodeId content, Place place, AccessMask granted, BreakList breaks)
    {
        var entry = table.Take(file);
        Admission admission = default;
        lock (entry.Sync)
        {
            if (!entry.IsRetired) admission = Enter(entry, type, content, place, granted, breaks);
        }

        if (admission.Open is null) table.Release(entry);
        return admission;
    }

    private Admission Enter(
        OpenedFile entry, InodeType type, InodeId inode, Place place, AccessMask granted, BreakList breaks)
    {
        var present = entry.Find(inode);
        var name = entry.FindName(place.Directory, place.Name);
        if (name is { DeletePending: true } || present is { DeletePending: true })
        {
            // If the last open is already closed, wait for the removal instead of reporting a pending deletion.
            var removal = (name is null ? null : entry.FindRemoval(name)) ?? (present is null ? null : OpenedFile.FindRemoval(present));
            return removal is null ? Admission.Refused(FileStatus.DeletePending) : new Admission(null, null, removal);
        }

        // Check this first, so that a refused request breaks nothing.
        if (!MayUseKey(entry, inode, place)) return Admission.Refused(FileStatus.InvalidArgument);

        var contender = new Contender
        {
            Client = request.Client,
            Caching = request.Caching,
            Access = granted,
            Violates = SharingRules.Violates(entry, inode, granted, request.Share),
            Overwrites = OpenRights.Overwrites(request.Disposition),
            IsFirst = !waited,
        };
        Others others = default;
        if (present is not null)
        {
            var waits = CachingRules.Contend(present, contender, breaks, out others);
            if (breaks.EndsOpens) return default;
            if (waits) return new Admission(null, null, present.WhenChanged());
        }

        if (contender.Violates || IsReserved(inode, granted)) return Admission.Refused(FileStatus.SharingViolation);
        if (!table.TryEnter()) return Admission.Refused(FileStatus.TooManyOpens);

        var content = entry.Take(inode);
        var open = new Open(content, entry.TakeName(place.Directory, place.Name), request, type, granted);
        content.Opens.Add(open);
        open.OpenedName.Opens++;
        OpenPersistence.Begin(open, request.Persistent);
        GiveCaching(open, request, others);
        content.Recount();
        return new Admission(open, null, null);
    }

    /// <summary>Share reservations of NLM and opens of NFSv4 conflict only with opens for data.</summary>
    private bool IsReserved(InodeId inode, AccessMask granted)
    {
        var accessed = SharingRules.Accessed(granted);
        return accessed != ShareAccess.None
            && (table.Tree.Locks.Inodes.DeniesOpen(inode, accessed, SharingRules.Shared(request.Share))
                || table.Leased.Table.Conflicts(inode, accessed, SharingRules.Denied(request.Share)));
    }

    /// <summary>A key belongs to a name (MS-SMB2 3.3.5.9.8). Another file that has got the name is opened without a lease.</summary>
    /// <remarks>It is not truncated: Linux may give the open up when it sees another file id, and would leave the file empty.</remarks>
    private bool MayUseKey(OpenedFile file, InodeId inode, Place place) =>
        request.Caching.Level != OplockLevel.Lease || table.FindLease(request.Client, request.Caching.Key) is not { } known
        || known.Content.Inode == inode
        || (!_truncates && known.Content.File != file && known.Name.Matches(request, place));
}

/// <summary>An open, a refusal, or a task to wait for. All null: retry.</summary>
internal readonly record struct Admission(Open? Open, FileStatus? Refusal, Task? Wait)
{
    public static Admission Refused(FileStatus status) => new(null, status, null);
}
