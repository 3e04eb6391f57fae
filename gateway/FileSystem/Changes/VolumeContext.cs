using Gateway.FileSystem.Access;
using Gateway.FileSystem.Audit;
using Gateway.FileSystem.Authors;
using Gateway.FileSystem.Buffers;
using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Quotas;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>
/// What mutations need of their volume besides its rows. Rows, clock, epoch and slices come with the store's
/// <see cref="MutationContext"/>.
/// </summary>
internal sealed class VolumeContext(
    IVolumeStore store, VolumeIdentity identity, InodeAccess access, IOpenFiles opens, DirtyFiles dirty, TreeChanges notices, int linksMax,
    IHistoricalView? past)
{
    /// <summary>Builds the attributes for results.</summary>
    public InodeView View { get; } = new(store, past?.FileSystemId ?? identity.FileSystemId, dirty, opens, past);

    public IVolumeStore Store => store;

    public VolumeIdentity Identity => identity;

    /// <summary>Written data that is not durable yet.</summary>
    public DirtyFiles Dirty => dirty;

    /// <summary>Orders reads, writes and snapshots with the changes that take several mutations.</summary>
    public ContentLocks ContentLocks { get; } = new();

    /// <summary>The permission checks.</summary>
    public InodeAccess Access => access;

    /// <summary>Names that only root may change.</summary>
    public ServedRoots Roots { get; } = new(store);

    /// <summary>Those of the live tree.</summary>
    public required ShareLimits Limits { get; init; }

    /// <summary>False for history, which is read-only.</summary>
    public bool IsWritable => past is null;

    /// <summary>Open files outlive their last name, and persistent opens have rows that change with names.</summary>
    public IOpenFiles Opens => opens;

    /// <summary>Reports changes to listeners.</summary>
    public TreeChanges Notices => notices;

    /// <summary>The replies to requests that must take effect only once.</summary>
    public ReplyTable Replies { get; } = new(new SipHash(identity.HandleKey));

    /// <summary>How many hard links a file may have.</summary>
    public int LinksMax => linksMax;

    /// <summary>Decides what fits into the quotas.</summary>
    public required QuotaGuard Quotas { get; init; }

    public required TreeAudit Audit { get; init; }

    public required ChangeAuthors Authors { get; init; }

    /// <summary>True while a file outlives its last name: it is open, or the source of a clone that is being made.</summary>
    public bool IsInUse(InodeId file) => opens.IsOpen(file) || ContentLocks.IsFrozen(file.Number);

    /// <summary>The class of a new file: that of the nearest directory with a protection of its own, or 0.</summary>
    public byte FindClass(IRowReader rows, ulong directory)
    {
        var classes = store.Classes;
        if (classes.Count == 0) return 0;

        foreach (var (number, inode) in Ancestors.Attached(rows, directory))
        {
            foreach (var own in classes)
            {
                if (own.Directory == number && own.Generation == inode.Generation) return own.Number;
            }
        }

        return 0;
    }
}
