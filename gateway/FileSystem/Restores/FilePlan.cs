using static Gateway.FileSystem.Restores.RestoreStep;

namespace Gateway.FileSystem.Restores;

/// <summary>
/// The part of a <see cref="RestorePlan"/> for everything except directories. A file that already has the restored content is kept. Any
/// other is replaced atomically by a new one, so that no program sees a mix of both. Memory is needed only for files with several names.
/// </summary>
internal sealed class FilePlan(RestoreScope scope, RestoreChanges changes)
{
    /// <summary>By historical inode number: the current inode, and how many of its names have not been visited.</summary>
    private readonly Dictionary<ulong, (RestoredInode Inode, long NamesLeft)> _linked = [];

    /// <summary>Current files that have lost a name.</summary>
    private readonly Dictionary<ulong, (long NamesLeft, bool IsReplaced)> _unlinked = [];

    /// <summary>Current files that are kept as the restored version of a file.</summary>
    private readonly HashSet<ulong> _kept = [];

    private readonly IntactLinks _intact = new(scope);

    /// <param name="present">The inode that has the name now; never a directory.</param>
    public IEnumerable<RestoreStep> Restore(RestorePlace place, ulong source, InodeVersion past, PresentInode? present)
    {
        if (_linked.TryGetValue(source, out var known))
        {
            _linked[source] = known with { NamesLeft = known.NamesLeft - 1 };
            if (present is null || present.Number != known.Inode.Number) yield return Replace(place, known.Inode, source, past, present);
            yield break;
        }

        changes.Files++;
        changes.ComparePermissions(place, past, present?.Version ?? scope.FindReverted(place, source, past));
        var kept = present is not null && CanStay(present, source, past) ? present : null;
        if (present?.Number != source && MayHaveOtherLink(source, past))
        {
            yield return new Commit();
            yield return new Descend(_intact.Search());
            kept = FindOtherLink(source, past, kept);
        }

        yield return new Descend(Restore(place, source, past, present, kept));
    }

    /// <summary>Creates an inode with its content and its streams. It gets its name when it is complete.</summary>
    public IEnumerable<RestoreStep> Copy(RestorePlace place, RestoredInode inode, ulong source, InodeVersion past, PresentInode? replaced)
    {
        yield return new Make(inode, past) { Place = place };
        foreach (var step in Content(inode, source, past).Concat(CopyStreams(place, inode, source, past))) yield return step;
        yield return new Link(place, inode, HistoryContent.StreamsOf(scope.Historical, source, past.Inode).Count, replaced);
    }

    public IEnumerable<RestoreStep> CopyStreams(RestorePlace place, RestoredInode file, ulong source, InodeVersion past)
    {
        foreach (var link in HistoryContent.StreamsOf(scope.Historical, source, past.Inode))
        {
            var (inode, stream) = (new RestoredInode(), scope.ReadHistory(link.Inode));
            yield return new Make(inode, stream, file, link.Name) { Place = place, IsOfDirectory = past.Inode.IsDirectory };
            foreach (var step in Content(inode, link.Inode, stream)) yield return step;
        }
    }

    public void NoteUnlinked(PresentInode present, bool isReplaced)
    {
        if (present.IsDirectory) return;

        if (_unlinked.TryGetValue(present.Number, out var known))
            _unlinked[present.Number] = (known.NamesLeft - 1, known.IsReplaced || isReplaced);
        else if (present.Links > 1) _unlinked.Add(present.Number, (present.Links - 1, isReplaced));
    }

    /// <summary>Files that were recreated, and have or had a name outside the restored path.</summary>
    public long CountSplit() => scope.Job.IsCopy
        ? 0
        : _linked.Where(one => one.Value.Inode.IsNew && one.Value.NamesLeft > 0).Select(one => one.Key)
            .Union(_unlinked.Where(one => one.Value is { IsReplaced: true, NamesLeft: > 0 }).Select(one => one.Key).Except(_kept))
            .Count();

    /// <param name="kept">The current file that has the restored content; null if one must be created.</param>
    private IEnumerable<RestoreStep> Restore(RestorePlace place, ulong source, InodeVersion past, PresentInode? present, PresentInode? kept)
    {
        var inode = kept is null ? new RestoredInode { IsNew = true } : Keep(kept);
        if (kept is null)
        {
            NoteReplaced(place, present);
            yield return new Descend(Copy(place, inode, source, past, present));
        }
        else
        {
            // The attributes come first, so that the name does not show the file with other permissions.
            var isReset = !past.HasAttributesOf(kept.Version);
            if (isReset) yield return new Reset(inode, past, kept.Streams);
            if (kept.Number != present?.Number) yield return Replace(place, inode, source, past, present);
            else if (isReset) changes.Add(RestoreChange.Changed, place);
        }

        if (past.Inode.Links > 1) _linked.Add(source, (inode, past.Inode.Links - 1));
    }

    private IEnumerable<RestoreStep> Content(RestoredInode inode, ulong source, InodeVersion past) => past.Inode.IsFile
        ? HistoryContent.Read(scope.Historical, source, past.Inode.Size).Select(part => new Fill(inode, source, part))
        : [];

    // Another file may be the result of an earlier restore. Keeping it must not link names that were separate files.
    private bool CanStay(PresentInode present, ulong source, InodeVersion past)
    {
        var isAlone = present.Links == 1
            || (present.Links <= past.Inode.Links && !_kept.Contains(present.Number) && past.HasAttributesOf(present.Version));
        return (present.Number == source || (isAlone && !scope.WasThere(present.Number))) && scope.HasContentOf(present, source, past);
    }

    private bool MayHaveOtherLink(ulong source, InodeVersion past) =>
        past.Inode.Links > 1 && scope.Job.FollowsInodes && scope.Find(source) is { } other
        && scope.HasContentOf(other, source, past);

    /// <summary>
    /// The same file, if it keeps another name within the restored path. Otherwise the substitute, or without one the same file if it has
    /// only lost a name since.
    /// </summary>
    private PresentInode? FindOtherLink(ulong source, InodeVersion past, PresentInode? substitute)
    {
        if (scope.Find(source) is not { Links: > 0 } other || !scope.HasContentOf(other, source, past)) return substitute;
        if (_intact.Has(source)) return other;
        return substitute ?? (other.Links < past.Inode.Links && past.HasAttributesOf(other.Version) ? other : null);
    }

    private RestoredInode Keep(PresentInode present)
    {
        if (present.Links > 1 || _unlinked.ContainsKey(present.Number)) _kept.Add(present.Number);
        return new RestoredInode(present.Number);
    }

    private Link Replace(RestorePlace place, RestoredInode inode, ulong source, InodeVersion past, PresentInode? present)
    {
        NoteReplaced(place, present);
        return new Link(place, inode, HistoryContent.StreamsOf(scope.Historical, source, past.Inode).Count, present);
    }

    private void NoteReplaced(RestorePlace place, PresentInode? present)
    {
        changes.Add(present is null ? RestoreChange.Added : RestoreChange.Changed, place);
        if (present is not null) NoteUnlinked(present, isReplaced: true);
    }
}
