using Gateway.FileSystem.Authors;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>Makes a range of a file a hole. Each run continues where the last one ended, up to the limit of one mutation.</summary>
internal sealed class ZeroMutation(ChangeAuthors authors, Caller caller, InodeId id, long start, long end)
    : ContentMutation(authors, authors.Of(caller))
{
    private long _next = start;

    public override bool FreesSpace => true;

    public KeptTimes Kept { get; init; }

    /// <summary>As with a write, set-user-id and set-group-id do not survive.</summary>
    public bool ClearsPrivileges { get; init; }

    public FileStatus Status { get; private set; }

    public bool Done { get; private set; }

    protected override void Run(MutationContext context)
    {
        Status = FileStatus.Stale;
        Done = true;
        if (!InodeRows.TryGet(context, id, out var inode) || !inode.IsFile) return;

        Status = FileStatus.Ok;
        var to = Math.Min(end, inode.Size);
        var budget = ExtentRows.ExtentsPerMutationMax;
        inode.DataVersion++;
        if (_next < to) _next = ExtentRows.Clear(context, id.Number, ref inode, _next, to, ref budget, []);
        Done = _next >= to;
        if (ClearsPrivileges) inode.Mode = Permissions.WithoutPrivileges(inode.Mode);
        inode.StampContent(context.ClockNanoseconds, Kept);
        InodeRows.Put(context, id.Number, inode);
        if (inode.IsStream) StreamRows.TouchFile(context, inode, Kept);
    }
}
