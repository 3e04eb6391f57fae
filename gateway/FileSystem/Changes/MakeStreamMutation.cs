using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>Creates a named stream. The status is Exists when the file has a stream of this name.</summary>
internal sealed class MakeStreamMutation(VolumeContext volume, Caller caller, InodeId file, byte[] name)
    : TreeMutation(volume, caller, null)
{
    public InodeClaim? Claim { get; init; }

    /// <summary>The stream that was created, or that existed.</summary>
    public StreamResult Stream { get; private set; } = new(FileStatus.Stale, default, default);

    protected override ChangeResult Run(MutationContext context)
    {
        var status = FileStatus.Stale;
        if (InodeRows.TryGet(context, file, out var inode)) status = Make(context, inode);
        Stream = Stream with { Status = status };
        return new ChangeResult { Status = status };
    }

    private FileStatus Make(MutationContext context, Inode inode)
    {
        if (!StreamRows.AreAllowed(inode)) return FileStatus.BadType;
        if (StreamRows.TryGet(context, file.Number, name, out var present))
        {
            if (!InodeRows.TryGet(context, present.Inode, out var existing))
                throw new InvalidDataException("A stream row refers to a missing inode.");
            Stream = new StreamResult(
                FileStatus.Exists, existing.DescribeStream(present.Inode, inode, Volume.View.FileSystemId), present.Name);
            return FileStatus.Exists;
        }

        if (!Allows(context, file.Number, inode, Permissions.Write)) return FileStatus.AccessDenied;
        if ((inode.Flags & InodeFlags.HasStreams) != 0
            && StreamRows.List(context, file.Number).Count >= FileSystemLimits.StreamsMax)
        {
            return FileStatus.TooManyStreams;
        }

        if (!Volume.Quotas.Allows(context, default, inode with { Size = 0 })) return FileStatus.QuotaExceeded;

        var counters = InodeRows.GetCounters(context);
        var number = counters.NextInode;
        var made = new InodeId(number, Inode.GenerationAt(context.ClockNanoseconds));
        var claimed = Claim?.Invoke(context, file, made) ?? FileStatus.Ok;
        if (claimed != FileStatus.Ok) return claimed;

        InodeRows.PutCounters(context, new Counters(number + 1, counters.Inodes + 1));
        var stream = StreamRows.Make(context, file.Number, ref inode, number, name);
        inode.Touch(context.ClockNanoseconds);
        InodeRows.Put(context, file.Number, inode);
        Stream = new StreamResult(FileStatus.Ok, stream.DescribeStream(number, inode, Volume.View.FileSystemId), name);
        if (HasListeners && ChangeNames.DescribeStream(
                context, file.Number, inode, TreeChangeKind.StreamAdded, name, ChangedParts.StreamName) is { } change)
        {
            Notify(change);
        }

        return FileStatus.Ok;
    }
}
