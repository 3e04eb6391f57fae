using Gateway.FileSystem;
using Gateway.FileSystem.Names;

namespace Gateway.Administration.Api.Files;

/// <summary>Finds the entries of an archive, and adds them one after another.</summary>
internal sealed class ArchiveWalk(ApiCall call, PatientVisit visit, Transfer transfer, ArchiveWriter writer)
{
    private readonly ArchiveContent _content = new(call, visit, transfer, writer);

    public async Task AddAllAsync(ArchiveScope scope)
    {
        if (scope.Names.Count == 0) await AddBelowAsync(await ScannedFolder.OpenAsync(visit.Current, scope.Path));
        foreach (var entry in await scope.FindChosenAsync(visit.Current).ToListAsync(call.Aborted))
        {
            await _content.AddAsync(entry);
            if (entry.Type == InodeType.Directory) await AddBelowAsync(await scope.OpenAsync(visit.Current, entry));
        }
    }

    private async Task AddBelowAsync(ScannedFolder top)
    {
        var entries = new List<ArchiveEntry>();
        var scan = new TreeScan(top, Take) { Descends = true, Skipped = path => writer.LeaveOut(path, "it cannot be listed") };
        while (!scan.IsDone)
        {
            ApiException.Require(await visit.RunAsync(StepAsync, call.Aborted), top.Root);
            foreach (var entry in entries) await _content.AddAsync(entry);
        }

        void Take(ScannedFolder folder, in DirectoryEntry entry) => entries.Add(new ArchiveEntry(folder, entry.Name.ToArray(), entry.Type));

        ValueTask<FileStatus> StepAsync(FileVisit now)
        {
            entries.Clear();
            return scan.StepAsync(now);
        }
    }
}
