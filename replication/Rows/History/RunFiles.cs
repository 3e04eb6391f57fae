using System.Collections.Immutable;
using Gateway.Replication.Disks;
using Gateway.Replication.Rows.Pages;

namespace Gateway.Replication.Rows.History;

/// <summary>The files with the full runs of a volume, in ascending order. Any thread.</summary>
internal sealed class RunFiles : IDisposable
{
    private readonly Lock _gate = new();
    private ImmutableArray<RunFile> _files;

    /// <exception cref="DiskException">The directory cannot be made.</exception>
    public RunFiles(string directory, LmdbDamage damage, bool skipsUnreadable = false)
    {
        LinuxDisk.MakeDirectory(directory);
        (DirectoryPath, Damage) = (directory, damage);
        var opened = new List<RunFile>();
        try
        {
            opened.AddRange(Directory.GetFiles(directory).Select(path => Open(path, skipsUnreadable)).OfType<RunFile>());
        }
        catch
        {
            foreach (var file in opened) file.Drop();
            throw;
        }

        _files = [.. opened.OrderBy(file => file.First)];

        // The process may have ended before it deleted files that it had merged.
        Replace([.. _files.Where(file => _files.Any(other => other.Runs > file.Runs && other.Covers(file)))], null);
    }

    public string DirectoryPath { get; }

    public LmdbDamage Damage { get; }

    /// <summary>Deletes what an earlier process has left.</summary>
    public static void Delete(string directory)
    {
        if (Directory.Exists(directory)) Directory.Delete(directory, recursive: true);
    }

    public IReadOnlyList<RunFile> All => _files;

    public bool Has(uint run) => _files.Any(file => file.First <= run && file.Last >= run);

    /// <summary>Opens the files that have runs from the given one on, in ascending order.</summary>
    public List<IRunReader> Enter(uint from)
    {
        while (true)
        {
            var files = _files.Where(file => file.Last >= from).ToList();
            var readers = files.Select(file => file.Enter()).OfType<IRunReader>().ToList();
            if (readers.Count == files.Count) return readers;

            // A file was merged or dropped meanwhile.
            foreach (var reader in readers) reader.Dispose();
        }
    }

    /// <summary>Opens the file that has just this run. Null if there is none.</summary>
    public IRunReader? EnterOnly(uint run) => _files.FirstOrDefault(file => file.First == run && file.Last == run)?.Enter();

    /// <summary>Adds a run that comes from elsewhere.</summary>
    public void Add(uint run, IEnumerable<ReadOnlyMemory<byte>> parts)
    {
        using var writer = new RunFileWriter(this, "added.tmp");
        foreach (var part in parts)
        {
            var oldValues = new RowBatchReader(part.Span);
            while (oldValues.MoveNext()) writer.Add(oldValues.Key, oldValues.Value);
        }

        // A file of the same name may just be being deleted.
        lock (_gate) Replace([], writer.Finish(run, run));
    }

    /// <summary>Adds a copy of the runs of a reader.</summary>
    public void Add(IRunReader runs)
    {
        using var writer = new RunFileWriter(this, "added.tmp");
        using (var cursor = runs.OpenCursor())
        {
            for (var more = cursor.Seek(default); more; more = cursor.MoveNext()) writer.Add(cursor.Key, cursor.Value);
        }

        lock (_gate) Replace([], writer.Finish(runs.First, runs.Last));
    }

    /// <summary>Puts one file in the place of others, which are deleted. Views that read them keep them until they end.</summary>
    public void Replace(IReadOnlyList<RunFile> former, RunFile? made)
    {
        lock (_gate)
        {
            var left = _files.RemoveRange(former);
            _files = made is null ? left : [.. left.Add(made).OrderBy(file => file.First)];
            foreach (var file in former) File.Delete(file.Path);
        }

        foreach (var file in former) file.Drop();
    }

    public void Dispose()
    {
        foreach (var file in _files) file.Drop();
    }

    private RunFile? Open(string path, bool skipsUnreadable)
    {
        try
        {
            return skipsUnreadable && LmdbHead.IsCutOff(path) ? null : RunFile.Open(path, Damage);
        }
        catch (LmdbException failure) when (skipsUnreadable && !failure.IsShortage)
        {
            return null;
        }
    }
}
