using System.Text;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Quotas;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Claims;

/// <summary>Creates a claim, unless an equal one exists. The first one creates <c>/claims</c> too.</summary>
internal sealed class AddClaimMutation(VolumeContext volume, string name, QuotaLimits limits, ClaimTerms terms) : ClaimMutation(volume)
{
    public const int ClaimsMax = QuotaTable.DirectoriesMax;

    private static readonly ClaimTerms OnlyRoot = new(Mode: 0x1C0);

    private readonly byte[] _name = Encoding.UTF8.GetBytes(name);

    // A repeated request gets its answer on a full volume too.
    protected override bool Frees => true;

    protected override OperationException? Apply(MutationContext context)
    {
        if (ClaimRows.Find(context, name) is { } known)
        {
            return known.Terms == terms && LimitsOf(context, known) with { SoftBytes = 0, SoftFiles = 0 } == limits
                ? null
                : OperationException.AlreadyExists("claim", name, "it has another size, source or other settings");
        }

        var top = ClaimRows.Top(context);
        if ((CheckPlace(context, top) ?? CheckSource(context, terms, limits)) is { } refusal) return refusal;

        if (top == 0) top = MakeDirectory(context, InodeId.RootInode, ClaimRows.TopName.ToArray(), OnlyRoot);
        var directory = MakeDirectory(context, top, _name, terms);
        new SetQuotaMutation(AccountId.OfDirectory(directory), limits) { IsOfNewClaim = true }.Execute(context);
        ClaimRows.Put(context, new Claim(name, directory, terms, terms.HasSource() ? ClaimStage.Copying : ClaimStage.Done));
        ClaimRows.PutTop(context, top, ClaimRows.Count(context) + 1);
        Volume.Roots.GuardClaims();
        return null;
    }

    private OperationException? CheckPlace(MutationContext context, ulong top)
    {
        if (context.IsFull) return ClaimErrors.NoSpace();
        if (ClaimRows.Count(context) >= ClaimsMax) return OperationException.LimitExceeded(ClaimsMax, "claims");
        if (top != 0) return InodeRows.TryGetLink(context, top, _name, out _) ? Taken(ClaimRows.PathOf(name)) : null;

        // A restore that began before there were claims would not leave them alone.
        if (context.TryGet(RowKeys.RestoreJob, out _)) return ClaimErrors.Busy("a restore is running");
        return NameRows.TryFind(context, InodeId.RootInode, ClaimRows.TopName.ToArray(), NameMatch.IgnoreCase, out _, out _)
            ? Taken("/claims")
            : null;

        static OperationException Taken(string path) =>
            OperationException.Conflict($"{path} exists, and was not created for a claim", "rename it, or use another volume");
    }

    private ulong MakeDirectory(MutationContext context, ulong above, byte[] entry, ClaimTerms wanted)
    {
        var (parent, counters) = (Get(context, above), InodeRows.GetCounters(context));
        var draft = new InodeDraft(InodeType.Directory, new AttributeChanges { Mode = wanted.Mode, Uid = wanted.Uid, Gid = wanted.Gid });

        // It inherits neither an ACL nor the setgid bit: those of the root are meant for the users of shares.
        var inode = draft.In(context, Volume, above, parent with { Flags = default, Mode = 0 }, Caller);
        var (id, parentId) = (new InodeId(counters.NextInode, inode.Generation), new InodeId(above, parent.Generation));
        InodeRows.PutCounters(context, new Counters(id.Number + 1, counters.Inodes + 1));
        draft.Put(context, id.Number, ref inode);
        InodeRows.Link(context, above, ref parent, entry, id.Number, InodeType.Directory);
        parent.Links++;
        PutChanged(context, parentId, ref parent, default);
        if (HasListeners) Notify(OfName(TreeChangeKind.Added, id, InodeType.Directory, parentId, entry));
        return id.Number;
    }

    public const int CopiesMax = 100;

    /// <summary>Null if the claim can be copied from its source, or has none.</summary>
    private static OperationException? CheckSource(MutationContext context, ClaimTerms terms, QuotaLimits limits)
    {
        long size;
        if (terms.FromClaim is { } claim)
        {
            var source = ClaimRows.Find(context, claim);
            if (source?.IsReady() != true) return ClaimErrors.NotReady(claim, source);
            size = AccountRows.Get(context, AccountId.OfDirectory(source.Directory)).Bytes.Hard;
        }
        else
        {
            if (terms.FromSnapshot is not { } snapshot) return null;
            if (ClaimSnapshot.Find(context, snapshot) is not { } source) return OperationException.NotFound("claim snapshot", snapshot);
            size = source.SizeBytes;
        }

        if (limits.HardBytes < size) return OperationException.Invalid($"the size must be at least that of the source, {size} bytes");
        return ClaimRows.ListCopies(context).Count < CopiesMax ? null : ClaimErrors.Busy($"{CopiesMax} claims are waiting to be copied");
    }
}
