using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Services;

/// <summary>The uploads of a volume (ADR 46). Every operation may be repeated after Unavailable. Thread-safe.</summary>
internal sealed class UploadTable(IVolumeStore store, MutationRunner mutations, InodeMaker inodes)
{
    private const uint OwnerOnly = 0b110_000_000;

    public ValueTask<FoundUpload> FindAsync(UInt128 key, CancellationToken cancellation)
    {
        FoundUpload found;
        using (var rows = store.OpenSnapshot())
        {
            found = new FoundUpload(FileStatus.Ok, UploadRow.Find(rows, key), CanGoOn: false);

            // A restore may have put back an earlier state of the file.
            if (found.Row is { } row && row.TryGetPartial(rows, out var file))
                found = found with { CanGoOn = file.Size >= row.Received && file.ModifyTime >= row.WrittenNanoseconds };
        }

        return store.ConfirmAsync(found, new FoundUpload(FileStatus.Unavailable, null, CanGoOn: false), cancellation);
    }

    /// <summary>
    /// Creates the private file and its row in one change, so that the sweep knows every such file. Exists if an earlier attempt did.
    /// </summary>
    /// <param name="tag">A random number, the same for each attempt.</param>
    public async ValueTask<FileStatus> BeginAsync(UInt128 key, ulong tag, NewInode draft, Caller caller)
    {
        var partial = draft with { Name = UploadRow.NameOf(tag), Mode = OwnerOnly, Dos = DosAttributes.Hidden, Claim = Register };
        return (await inodes.MakeAsync(partial, caller)).Status;

        FileStatus Register(MutationContext rows, InodeId file, InodeId content)
        {
            new UploadRow(key, draft.Directory, file, tag, rows.ClockNanoseconds).Put(rows);
            return FileStatus.Ok;
        }
    }

    /// <summary>Records that the content is durable up to an offset. Stale if the file has lost its temporary name.</summary>
    public async ValueTask<FileStatus> RecordAsync(UploadRow upload, long received, CancellationToken cancellation) =>
        (await mutations.RunAsync(new Progress(mutations.Volume, upload, received), cancellation)).Status;

    /// <summary>Gives the file the owner and permissions of a new file with this draft.</summary>
    public async ValueTask<FileStatus> DiscloseAsync(UploadRow upload, NewInode draft, Caller caller, CancellationToken cancellation)
    {
        var owner = new AttributeChanges { Uid = draft.Uid, Gid = draft.Gid };
        return (await mutations.RunAsync(new DiscloseMutation(mutations.Volume, caller, upload, owner), cancellation)).Status;
    }

    private sealed class Progress(VolumeContext volume, UploadRow upload, long received) : TreeMutation(volume, Caller.Root, null)
    {
        protected override ChangeResult Run(MutationContext context)
        {
            if (!upload.TryGetPartial(context, out var file)) return new ChangeResult { Status = FileStatus.Stale };

            var written = long.CreateSaturating(file.ModifyTime);
            (upload with { Received = received, WrittenNanoseconds = written, TouchedNanoseconds = context.ClockNanoseconds }).Put(context);
            return new ChangeResult { Status = FileStatus.Ok };
        }
    }
}

/// <param name="Row">Null if the key is unknown.</param>
/// <param name="CanGoOn">The file still has its temporary name, and all that was received.</param>
internal readonly record struct FoundUpload(FileStatus Status, UploadRow? Row, bool CanGoOn);
