using System.Text;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Quotas;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Claims;

/// <summary>Removes a claim of any size at once. Its directory is renamed, or loses its name and is freed in the background.</summary>
internal sealed class RemoveClaimMutation(VolumeContext volume, string name) : ClaimMutation(volume)
{
    private readonly byte[] _name = Encoding.UTF8.GetBytes(name);

    /// <summary>If it is set, any other claim of the name stays.</summary>
    public Claim? Expected { get; init; }

    /// <summary>Where the files are now; null if they were deleted.</summary>
    public string? Archive { get; private set; }

    protected override bool Frees => true;

    protected override OperationException? Apply(MutationContext context)
    {
        var claim = ClaimRows.Find(context, name);
        if (Expected is not null && claim != Expected) return null;
        if (claim is not { Stage: ClaimStage.Done }) return ClaimErrors.NotReady(name, claim);
        if (ClaimRows.ListCopies(context).Find(one => one.Terms.FromClaim == name) is { } copy) return ClaimErrors.InUse(name, copy);

        var top = ClaimRows.Top(context);
        if (!InodeRows.TryGetLink(context, top, _name, out var link)) throw new InvalidDataException("A claim has no directory.");

        ClaimRows.Delete(context, _name);
        var parent = Get(context, top);
        var above = new InodeId(top, parent.Generation);
        InodeRows.Unlink(context, top, ref parent, _name, link);
        if (claim.Terms.Archives && claim.IsReady()) Rename(context, above, ref parent, link.Inode);
        else Detach(context, above, ref parent, link);
        PutChanged(context, above, ref parent, default);
        Volume.Audit.ForgetPaths();
        return null;
    }

    // No claim has a dot in its name.
    private void Rename(MutationContext context, InodeId above, ref Inode parent, ulong number)
    {
        var text = $"{name}.archived";
        for (var next = number; InodeRows.TryGetLink(context, above.Number, Encoding.UTF8.GetBytes(text), out _); next++)
            text = $"{name}.archived-{next}";

        var (id, archived) = (new InodeId(number, Get(context, number).Generation), Encoding.UTF8.GetBytes(text));
        InodeRows.Link(context, above.Number, ref parent, archived, number, InodeType.Directory);
        new SetQuotaMutation(AccountId.OfDirectory(number), default).Execute(context);
        Volume.Opens.RecordMove(context, id, (above, _name), (above, archived));
        var change = OfName(TreeChangeKind.Renamed, id, InodeType.Directory, above, archived);
        if (HasListeners) Notify(change with { FromDirectory = above, FromName = _name });
        Archive = ClaimRows.PathOf(text);
    }

    // Unlike that of another directory, the quota does not wait for the next directory of the path.
    private void Detach(MutationContext context, InodeId above, ref Inode parent, in NameLink link)
    {
        var (inode, account) = (Get(context, link.Inode), AccountId.OfDirectory(link.Inode));
        if (HasListeners) Notify(OfRemoval(link, inode, above, _name));
        parent.Links--;
        AccountRows.Put(context, account, AccountRows.Get(context, account).Limit(default, context.ClockNanoseconds));
        Tombstone.Put(context, link.Inode, inode, above.Number, [], []);
        UnnamedInodes.Keep(context, link.Inode, ref inode);
    }
}
