using Gateway.FileSystem.Changes;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Quotas;
using Gateway.Replication.Store;
using Microsoft.Extensions.Logging;

namespace Gateway.FileSystem.Data;

/// <summary>The parts that read, write and keep the content of the files of one volume.</summary>
internal sealed class FileContent
{
    public FileContent(
        IVolumeStore store, VolumeContext volume, DirtyFiles dirty, FileTreeOptions options, TimeProvider clock, ILogger logger)
    {
        Dirty = dirty;
        Quotas = new QuotaTable(store, volume.Quotas, clock);
        AccessTimes = new AccessTimes(store, clock, options.AccessTimeDelay, options.NotesAccessTimes);
        var settler = new Settler(store, options, clock, dirty);
        Changes = new ContentChanges(store, settler);
        WriteBack = new WriteBack(store, options, clock, logger, dirty, volume, Changes, settler);
        DetachedTrees = new DetachedTrees(store, volume, WriteBack);
        Reader = new FileReader(store, volume, WriteBack, AccessTimes);
        Writer = new FileWriter(store, volume, this, new WritePlacement(store, volume, options, settler));
        Background = new BackgroundWork(this, settler, options.BackgroundPeriod, clock, logger)
        {
            Snapshots = volume.History is { } history ? new ScheduledSnapshots(history.Snapshots, clock) : null,
            Restore = volume.History?.Restore,
            Tombstones = volume.IsWritable ? new TombstoneSweep(store, clock) : null,
        };
    }

    public DirtyFiles Dirty { get; }

    public WriteBack WriteBack { get; }

    public ContentChanges Changes { get; }

    public DetachedTrees DetachedTrees { get; }

    public AccessTimes AccessTimes { get; }

    public FileReader Reader { get; }

    public FileWriter Writer { get; }

    public BackgroundWork Background { get; }

    public QuotaTable Quotas { get; }
}
