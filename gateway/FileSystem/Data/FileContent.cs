using Gateway.FileSystem.Buffers;
using Gateway.FileSystem.Changes;
using Gateway.Replication.Store;
using Microsoft.Extensions.Logging;

namespace Gateway.FileSystem.Data;

/// <summary>The parts that read, write and maintain the content of the files of one volume.</summary>
internal sealed class FileContent
{
    public FileContent(IVolumeStore store, VolumeContext volume, FileTreeOptions options, TimeProvider clock, ILogger logger)
    {
        Dirty = volume.Dirty;
        AccessTimes = new AccessTimes(store, clock, options.AccessTimeDelay, options.NotesAccessTimes);
        Settler = new Settler(store, options, clock, Dirty);
        Cleaner = new Cleaner(store, Settler, options, clock);
        Changes = new ContentChanges(store, volume.Authors, Settler);
        WriteBack = new WriteBack(store, options, clock, logger, Dirty, volume, Changes, Settler);
        Unflushed = new UnflushedWrites(store, Dirty, clock, logger);
        Reader = new FileReader(store, volume, WriteBack, AccessTimes);
        Writer = new FileWriter(store, volume, this, new WritePlacement(store, volume, options, Settler));
    }

    public DirtyFiles Dirty { get; }

    public WriteBack WriteBack { get; }

    public UnflushedWrites Unflushed { get; }

    public ContentChanges Changes { get; }

    public AccessTimes AccessTimes { get; }

    public FileReader Reader { get; }

    public FileWriter Writer { get; }

    public Settler Settler { get; }

    public Cleaner Cleaner { get; }
}
