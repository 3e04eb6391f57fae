using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Data;
using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Quotas;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;
using static Gateway.FileSystem.Restores.RestoreStep;

namespace Gateway.FileSystem.Restores;

/// <summary>
/// Executes a batch of steps of a restore. The status is Stale if historical content has been freed; nothing is changed then.
/// </summary>
internal sealed class RestoreMutation(VolumeContext volume, List<RestoreStep> steps, RestoredOpens opens)
    : TreeMutation(volume, Caller.Root, null)
{
    /// <inheritdoc cref="RestoreJob.KeepsPermissions"/>
    public bool KeepsPermissions { get; init; }

    protected override ValueTask YieldAsync(IOpenFiles table, CancellationToken cancellation) => opens.YieldAsync(
        steps.Select(step => (step as Link)?.Replaced ?? (step as Unlink)?.Present).OfType<PresentInode>(), cancellation);

    protected override ChangeResult Run(MutationContext context)
    {
        if (!steps.OfType<Fill>().All(fill => RestoredRows.HasContent(context, fill)))
            return new ChangeResult { Status = FileStatus.Stale };

        // The nodes collect the unreferenced slices of earlier epochs.
        if (steps.OfType<Attach>().SelectMany(attach => attach.Slices).Any(slice => slice.Id.Epoch != context.Epoch))
            return new ChangeResult { Status = FileStatus.Unavailable };

        foreach (var step in steps)
        {
            switch (step)
            {
                case Make make: RestoredRows.Make(context, make); break;
                case Fill fill: Run(context, fill); break;
                case Attach attach: Run(context, attach); break;
                case Link link: Run(context, link); break;
                case Unlink unlink: Run(context, unlink); break;
                case Reset reset: Run(context, reset); break;
                case RemoveStreams streams: Run(context, streams); break;
            }
        }

        return new ChangeResult { Status = FileStatus.Ok };
    }

    protected override string PathOfRemoved(MutationContext context, ulong number, ulong directory, ReadOnlySpan<byte> name) =>
        steps.OfType<Unlink>().FirstOrDefault(step => step.Present.Number == number)?.FormerPath
        ?? base.PathOfRemoved(context, number, directory, name);

    private static bool IsUnnamed(in Inode inode) => (inode.Flags & InodeFlags.IsUnnamed) != 0;

    /// <summary>False if the directory no longer exists, or if the inode is its ancestor.</summary>
    private static bool CanTake(MutationContext context, ulong directory, ulong number, bool isDirectory) =>
        InodeRows.TryGet(context, directory, out var above) && !IsUnnamed(above)
        && !(isDirectory && Ancestors.Attached(context, directory).Any(one => one.Number == number));

    private static Inode Get(MutationContext context, ulong number) =>
        InodeRows.TryGet(context, number, out var inode)
            ? inode
            : throw new InvalidDataException("A directory entry refers to a missing inode.");

    private void Run(MutationContext context, Fill step)
    {
        Authored?.NoteShared(step.Source);
        Authored?.NoteShared(step.Inode.Number);
        RestoredRows.Fill(context, step);
    }

    private static void Run(MutationContext context, Attach step)
    {
        if (InodeRows.TryGet(context, step.Part.Inode.Number, out _)) RestoredRows.Fill(context, step.Part);
        else foreach (var slice in step.Slices) new AbandonMutation(slice).Execute(context);
    }

    private void Run(MutationContext context, Link step)
    {
        var (directory, name, number) = (step.Place.Directory.Number, step.Place.Name, step.Inode.Number);
        if (!InodeRows.TryGet(context, number, out var inode)) return;
        if (!CanTake(context, directory, number, inode.IsDirectory && !step.Inode.IsNew))
        {
            if (IsUnnamed(inode) && step.Inode.IsNew) Destroy(context, number, inode);
            return;
        }

        if (InodeRows.TryGetLink(context, directory, name, out var link))
        {
            if (link.Inode == number) return;
            Drop(context, directory, name, link, isReplaced: true, parks: false);
        }

        var isFirst = IsUnnamed(inode);
        if (inode.IsDirectory && !isFirst && NameRows.TryGetOwn(context, number, out var from, out var fromName)
            && InodeRows.TryGetLink(context, from, fromName, out link))
        {
            TakeName(context, from, fromName, link, isLast: false);
        }

        GiveName(context, step, inode);
        if (inode.IsDirectory) WaitingQuotas.ApplyRestored(context, number, directory, name, returns: isFirst);
    }

    private void GiveName(MutationContext context, Link step, Inode inode)
    {
        var (directory, name, number) = (step.Place.Directory.Number, step.Place.Name, step.Inode.Number);
        var parent = Get(context, directory);
        if (IsUnnamed(inode)) context.Delete(RowKeys.One(RowKeys.UnnamedPrefix, number));
        inode.Flags &= ~InodeFlags.IsUnnamed;
        if (!inode.IsDirectory) inode.Links++;
        else (inode.Parent, inode.Links) = (directory, inode.Links == 0 ? 2 + step.Subdirectories : inode.Links);
        if (inode.IsDirectory) Volume.Limits.NoteMove(context);
        if (KeepsPermissions && inode.IsDirectory && !step.Inode.IsNew)
            Following.AfterMove(context, Volume, number, ref inode, directory, Caller);
        inode.Touch(context.ClockNanoseconds);
        QuotaDirectories.Adopt(context, directory, parent, number, ref inode);
        InodeRows.Put(context, number, inode);
        InodeRows.Link(context, directory, ref parent, name, number, inode.Type);
        if (inode.IsDirectory) parent.Links++;

        var (id, above) = (new InodeId(number, inode.Generation), new InodeId(directory, parent.Generation));
        PutChanged(context, above, ref parent, default);
        if (HasListeners) Notify(OfName(TreeChangeKind.Added, id, inode.Type, above, name));
        opens.NoteChanged(above);
        if (inode.IsDirectory && !step.Inode.IsNew) opens.NoteMoved(id, above, name);
    }

    private void Run(MutationContext context, Unlink step)
    {
        var (directory, name) = (step.Place.Directory.Number, step.Place.Name);
        if (InodeRows.TryGetLink(context, directory, name, out var link) && link.Inode == step.Present.Number)
            Drop(context, directory, name, link, isReplaced: false, step.Parks);
    }

    /// <summary>A directory in which a client has created something meanwhile is left to <see cref="DetachedTrees"/>.</summary>
    private void Drop(MutationContext context, ulong directory, byte[] name, in NameLink link, bool isReplaced, bool parks)
    {
        var inode = TakeName(context, directory, name, link, isLast: !parks);
        if (parks)
        {
            Tombstone.Put(context, link.Inode, inode, directory, [], WaitingQuotas.AccountOf(context, link.Inode, inode));
            UnnamedInodes.Keep(context, link.Inode, ref inode);
            return;
        }

        opens.NoteUnlinked(new InodeId(link.Inode, inode.Generation));
        if (inode.IsDirectory && inode.Entries > 0)
        {
            SaveTombstone(context, link.Inode, inode, directory, name, isReplaced);
            UnnamedInodes.Keep(context, link.Inode, ref inode);
        }
        else
        {
            DropLink(context, link.Inode, ref inode, directory, name, isReplaced);
        }
    }

    private Inode TakeName(MutationContext context, ulong directory, byte[] name, in NameLink link, bool isLast)
    {
        var (parent, inode) = (Get(context, directory), Get(context, link.Inode));
        var above = new InodeId(directory, parent.Generation);
        if (HasListeners && OfRemoval(link, inode, above, name) is var change)
            Notify(change with { IsLastName = change.IsLastName && isLast });
        InodeRows.Unlink(context, directory, ref parent, name, link);
        if (inode.IsDirectory) Volume.Audit.ForgetPaths();
        if (inode.IsDirectory && !IsUnnamed(parent)) parent.Links--;
        PutChanged(context, above, ref parent, default);
        opens.NoteChanged(above);
        return inode;
    }

    private void Run(MutationContext context, Reset step)
    {
        var number = step.Inode.Number;
        if (!InodeRows.TryGet(context, number, out var inode)) return;

        RestoredRows.Reset(context, number, ref inode, step.Historical, KeepsPermissions);
        InodeRows.Put(context, number, inode);
        NotifyChange(context, new InodeId(number, inode.Generation), inode, ChangedParts.Attributes | ChangedParts.Security);
        if (NameRows.TryGetOwn(context, number, out var above, out _))
            opens.NoteChanged(new InodeId(above, Get(context, above).Generation));
    }

    private void Run(MutationContext context, RemoveStreams step)
    {
        var number = step.Inode.Number;
        if (!InodeRows.TryGet(context, number, out var inode)) return;

        foreach (var stream in StreamRows.List(context, number)) DestroyStream(RemovalIn(context), number, stream);
        inode.Flags &= ~InodeFlags.HasStreams;
        InodeRows.Put(context, number, inode);
    }
}
