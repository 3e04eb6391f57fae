using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>Gives the private file of an upload the owner and permissions that it would get if the caller created it now.</summary>
/// <param name="owner">The uid and gid, if they are not the caller's.</param>
internal sealed class DiscloseMutation(VolumeContext volume, Caller caller, UploadRow upload, AttributeChanges owner)
    : TreeMutation(volume, caller, null)
{
    protected override ChangeResult Run(MutationContext context) => new() { Status = Disclose(context) };

    private FileStatus Disclose(MutationContext context)
    {
        var status = LoadForChange(context, upload.Directory, out var parent);
        if (status != FileStatus.Ok) return status;
        if (!upload.TryGetPartial(context, out var file)) return FileStatus.Stale;

        var draft = new InodeDraft(InodeType.File, owner) { InheritsMode = true };
        var fresh = draft.In(context, Volume, upload.Directory.Number, parent, Caller);
        if (!Volume.Quotas.Allows(context, file, file with { Uid = fresh.Uid, Gid = fresh.Gid })) return FileStatus.QuotaExceeded;

        (file.Uid, file.Gid, file.Mode, file.Dos) = (fresh.Uid, fresh.Gid, fresh.Mode, DosAttributes.Archive);
        file.Touch(context.ClockNanoseconds);
        DescriptorRows.Delete(context, upload.File.Number, ref file);
        draft.Put(context, upload.File.Number, ref file);
        return FileStatus.Ok;
    }
}
