using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using static Gateway.FileSystem.Restores.RestoreStep;

namespace Gateway.FileSystem.Restores;

/// <summary>
/// Compares a historical tree with the current one, and yields the steps that make them equal (ADR 31). Directories keep their inodes,
/// because mounts, shares, quotas and their own history depend on those. A new plan continues where an interrupted one ended.
/// </summary>
internal sealed class RestorePlan
{
    private readonly RestoreScope _scope;
    private readonly FilePlan _files;
    private readonly PresentPermissions? _kept;
    private long _steps;

    /// <summary>Files that stay under a later name, because their earlier version was dropped.</summary>
    private long _spared;

    public RestorePlan(RestoreScope scope, SidMap sids)
    {
        var keeps = scope.Job.KeepsPermissions;
        Changes = new RestoreChanges { KeepsPermissions = keeps, Sids = sids };
        (_scope, _files, _kept) = (scope, new FilePlan(scope, Changes), keeps ? new PresentPermissions(scope, sids) : null);
    }

    /// <summary>Complete when all steps were enumerated.</summary>
    public RestoreChanges Changes { get; }

    /// <summary>When the steps have ended: AccessDenied or QuotaExceeded if the user of the restore may not take them all.</summary>
    public FileStatus Outcome => Changes.Refused is not null ? FileStatus.AccessDenied
        : Growth?.FindExceeded() is not null ? FileStatus.QuotaExceeded
        : FileStatus.Ok;

    /// <summary>Grows with each name that must stay, and keeps its directories from being removed.</summary>
    private long Staying => Changes.Skipped + _spared;

    private RestoreRights? Rights => _scope.Job.Rights;

    private RestoreGrowth? Growth => _scope.Job.Undo == 0 ? _scope.Job.Growth : null;

    /// <summary>Each step is planned on demand, from the rows that are committed then.</summary>
    public IEnumerable<RestoreStep> Steps(CancellationToken cancellation)
    {
        var (job, pending) = (_scope.Job, new Stack<IEnumerator<RestoreStep>>());
        var top = new RestorePlace(job);
        pending.Push(Entry(top, job.Source, job.Directory == 0 ? _scope.Find(InodeId.RootInode) : _scope.Find(top)).GetEnumerator());
        while (pending.TryPeek(out var steps))
        {
            cancellation.ThrowIfCancellationRequested();
            if (!steps.MoveNext())
            {
                pending.Pop().Dispose();
            }
            else if (steps.Current is Descend below)
            {
                pending.Push(below.Steps.GetEnumerator());
            }
            else if (steps.Current is Refuse refusal)
            {
                Changes.Refused = refusal.Place.Path;
                yield break;
            }
            else
            {
                _steps++;
                yield return steps.Current;
            }
        }

        Changes.SplitFiles = _files.CountSplit();
    }

    private IEnumerable<RestoreStep> Entry(RestorePlace place, ulong source, PresentInode? present)
    {
        Changes.Visited++;
        var past = _scope.ReadHistory(source);
        if (TryLeave(place, source, past, present)) yield break;

        if (_scope.IsAbsent(source, past, present))
        {
            Changes.NoteAbsent(place);
            yield break;
        }

        yield return new Descend(Entry(place, source, past, present));
    }

    private IEnumerable<RestoreStep> Entry(RestorePlace place, ulong source, InodeVersion past, PresentInode? present)
    {
        past = _kept?.Apply(place, source, past, present) ?? past;
        if (Rights?.AllowsEntry(_scope, place, source, past, present) == false) yield return new Refuse(place);
        if (!past.Inode.IsDirectory) CountFile(place, source, past, present);
        if (past.Inode.IsDirectory)
        {
            yield return new Descend(Directory(place, source, past, present));
            yield break;
        }

        var staying = Staying;
        if (present is { IsDirectory: true }) yield return new Descend(Remove(place, present));
        if (Staying != staying) yield break;

        yield return new Descend(_files.Restore(place, source, past, present is { IsDirectory: true } ? null : present));
    }

    // True if the name is left as it is.
    private bool TryLeave(RestorePlace place, ulong source, InodeVersion past, PresentInode? present)
    {
        if (_scope.Exclusions.Lacks(source, past) || present is not null && Blocks(present, source, past)) Changes.Skipped++;
        else if (past.Inode.IsFile && _scope.WasDropped(source)) Changes.AddDropped(place);
        else return false;
        return true;
    }

    // True if an inode that must stay would have to give up its name.
    private bool Blocks(PresentInode present, ulong source, InodeVersion past) =>
        !(present.IsDirectory && past.Inode.IsDirectory) && _scope.Exclusions.Pins(present)
        && !(present.Number == source && past.Inode.Links == 1 && past.HasAttributesOf(present.Version)
            && _scope.HasContentOf(present, source, past));

    private void CountFile(RestorePlace place, ulong source, InodeVersion past, PresentInode? present)
    {
        Growth?.Add(place, _scope.Historical, source, past.Inode);
        if (present is { IsDirectory: false }) Growth?.Subtract(present, isKept: present.Number == source);
    }

    private IEnumerable<RestoreStep> Directory(RestorePlace place, ulong source, InodeVersion past, PresentInode? present)
    {
        var stays = present is { IsDirectory: true } && (present.Number == source || place.IsTop || _scope.Exclusions.Pins(present));
        var moves = false;
        if (!stays && _scope.Job.FollowsInodes && _scope.Find(source) is not null)
        {
            yield return new Commit();
            moves = _scope.IsMovable(source);
        }

        // A directory that was recreated under the name takes the place of a deleted one.
        if (stays || (!moves && present is { IsDirectory: true } && !_scope.IsWanted(present.Number)))
        {
            yield return new Descend(Update(place, source, past, present!));
            yield break;
        }

        var (skipped, staying) = (Changes.Skipped, Staying);
        if (present is not null) yield return new Descend(Remove(place, present));
        if (Staying != staying && present is { IsDirectory: true })
        {
            // It stays for a file in it, which the update counts again.
            Changes.Skipped = skipped;
            yield return new Commit();
            yield return new Descend(Update(place, source, past, present!));
            yield break;
        }

        yield return new Descend(moves ? MoveBack(place, source, past) : MakeDirectory(place, source, past));
    }

    private IEnumerable<RestoreStep> MoveBack(RestorePlace place, ulong source, InodeVersion past)
    {
        yield return new Commit();
        if (_scope.Find(source) is not { } moved)
        {
            yield return new Descend(MakeDirectory(place, source, past));
            yield break;
        }

        Changes.Add(RestoreChange.Moved, place);
        var subdirectories = (uint)_scope.ListPresent(source).Count(entry => entry.Link.Type == InodeType.Directory);
        yield return new Link(place, new RestoredInode(source), moved.Streams) { Subdirectories = subdirectories };
        yield return new Commit();
        yield return new Descend(Update(place, source, past, moved));
    }

    private IEnumerable<RestoreStep> MakeDirectory(RestorePlace place, ulong source, InodeVersion past)
    {
        Changes.Add(RestoreChange.Added, place);
        Changes.ComparePermissions(place, past, _scope.FindReverted(place, source, past));
        Growth?.Add(place, _scope.Historical, source, past.Inode);
        var inode = new RestoredInode(_scope.CanReturn(source) ? source : 0)
        {
            IsNew = true,
            Permissions = _kept is null ? null : past.Permissions,
        };
        yield return new Descend(_files.Copy(place, inode, source, past, replaced: null));
        yield return new Descend(Entries(place, inode, source));
        yield return new Reset(inode, past, Streams: 0);
    }

    private IEnumerable<RestoreStep> Update(RestorePlace place, ulong source, InodeVersion past, PresentInode present)
    {
        var (inode, before) = (new RestoredInode(present.Number), _steps);
        if (_kept is not null) past = past.With(present.Version.Permissions);
        var hasStreams = _scope.HasContentOf(present, source, past);
        var hasAttributes = past.HasAttributesOf(present.Version);
        if (!hasStreams || !hasAttributes) Changes.Add(RestoreChange.Changed, place);
        Changes.ComparePermissions(place, past, present.Version);

        // Old files must not appear under the new permissions, nor new files under the old ones.
        if (!past.HasPermissionsOf(present.Version)) yield return new Reset(inode, past.Closed(), present.Streams);
        if (!hasStreams)
        {
            yield return new RemoveStreams(inode, present.Streams);
            yield return new Descend(_files.CopyStreams(place, inode, source, past));
        }

        yield return new Descend(Entries(place, inode, source));
        if (_steps != before || !hasAttributes || present.Version.Inode.ModifyTime != past.Inode.ModifyTime)
            yield return new Reset(inode, past, HistoryContent.StreamsOf(_scope.Historical, source, past.Inode).Count);
    }

    private IEnumerable<RestoreStep> Entries(RestorePlace place, RestoredInode directory, ulong source)
    {
        if (place.IsTop) _scope.Top = directory;
        foreach (var (name, link) in directory.IsNew ? [] : _scope.ListPresent(directory.Number))
        {
            if (_scope.Spares(directory, name)) continue;

            // Entries that clients create meanwhile are kept, unless the restore needs their names.
            if (link.Inode >= _scope.Job.FirstNew || InodeRows.TryGetLink(_scope.Historical, source, name, out _)) continue;
            if (_scope.Find(link.Inode) is { } extra) yield return new Descend(Remove(new RestorePlace(place, directory, name), extra));
        }

        foreach (var (name, link) in _scope.ListHistory(source))
        {
            if (_scope.Spares(directory, name)) continue;

            var below = new RestorePlace(place, directory, name);
            yield return new Descend(Entry(below, link.Inode, _scope.Find(below)));
        }
    }

    // A file that was renamed since would otherwise be gone under both names.
    private bool TrySpare(PresentInode present)
    {
        if (_scope.Exclusions.Pins(present)) Changes.Skipped++;
        else if (!present.IsDirectory && _scope.WasDropped(present.Number)) _spared++;
        else return false;
        return true;
    }

    private IEnumerable<RestoreStep> Remove(RestorePlace place, PresentInode present)
    {
        if (TrySpare(present)) yield break;
        if (Rights?.AllowsRemoval(place, present) == false) yield return new Refuse(place);

        var parks = present.IsDirectory && _scope.Top.Number != 0 && _scope.IsWanted(present.Number);
        if (!parks) Changes.Add(RestoreChange.Removed, place);
        var (directory, staying) = (new RestoredInode(present.Number), Staying);
        foreach (var (name, link) in present.IsDirectory && !parks ? _scope.ListPresent(present.Number) : [])
        {
            if (_scope.Find(link.Inode) is { } below) yield return new Descend(Remove(new RestorePlace(place, directory, name), below));
        }

        if (Staying != staying)
        {
            Changes.TakeBack(RestoreChange.Removed, place);
            yield break;
        }

        if (!parks) Growth?.Subtract(present, isKept: false);
        Changes.Visited++;
        _files.NoteUnlinked(present, isReplaced: false);
        yield return new Unlink(place, present, parks);
    }
}
