using Gateway.Replication.Disks;

namespace Gateway.Replication.Rows.History;

/// <summary>
/// A thread that moves full runs from the tables in the rows' file to files of their own, merges these, and drops what the history no
/// longer reaches.
/// </summary>
/// <remarks>Any thread.</remarks>
internal sealed class RunMover : IDisposable
{
    private readonly Func<LmdbSnapshot> _openRows;
    private readonly RunFiles _files;
    private readonly RunMerge _merge;
    private readonly object _gate = new();
    private readonly Thread _thread;
    private Exception? _failure;
    private bool _isDue = true;
    private bool _isWorking;
    private bool _isClosing;

    public RunMover(Func<LmdbSnapshot> openRows, RunFiles files)
    {
        (_openRows, _files) = (openRows, files);
        _merge = new RunMerge(files, TryGiveWay);
        _thread = new Thread(Run) { IsBackground = true, Name = "history" };
        _thread.Start();
    }

    /// <summary>To be called when a run is full and committed, and when less of the history is kept.</summary>
    public void Wake()
    {
        lock (_gate)
        {
            _isDue = true;
            Monitor.PulseAll(_gate);
        }
    }

    /// <summary>Waits until a full run is in a file, unless the history no longer reaches back to it.</summary>
    /// <exception cref="DiskException">The disk is full or failed.</exception>
    /// <exception cref="LmdbException">The same.</exception>
    public void WaitFor(uint run)
    {
        lock (_gate)
        {
            while (!_files.Has(run) && run >= FindFirst())
            {
                if (!_isDue && !_isWorking)
                    throw _failure ?? new InvalidOperationException($"Run {run} is neither in the rows nor in a file.");
                Monitor.Wait(_gate);
            }
        }
    }

    /// <summary>Deletes all files.</summary>
    public void Clear()
    {
        lock (_gate)
        {
            while (_isWorking) Monitor.Wait(_gate);
            _files.Replace(_files.All, null);
        }

        LinuxDisk.Sync(_files.DirectoryPath);
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isClosing = true;
            Monitor.PulseAll(_gate);
        }

        _thread.Join();
    }

    private void Run()
    {
        while (WaitUntilDue())
        {
            Exception? failure = null;
            try
            {
                Move();
                DropOld();
                while (TryMerge()) { }
            }
            catch (Exception e) when (e is DiskException or LmdbException or IOException)
            {
                // Callers that need the location of a run get the failure. The next run that is full is another attempt.
                failure = e;
            }

            lock (_gate)
            {
                (_failure, _isWorking) = (failure, false);
                Monitor.PulseAll(_gate);
            }
        }
    }

    private bool WaitUntilDue()
    {
        lock (_gate)
        {
            while (!_isDue && !_isClosing) Monitor.Wait(_gate);
            _isDue = false;
            _isWorking = !_isClosing;
            return _isWorking;
        }
    }

    // A run that is full does not wait for a long merge: the writer of the rows may need its place. False if the thread is to end.
    private bool TryGiveWay(TimeSpan time)
    {
        lock (_gate)
        {
            if (!_isClosing && !_isDue) Monitor.Wait(_gate, time);
            if (_isClosing) return false;
            if (!_isDue) return true;
            _isDue = false;
        }

        Move();
        return true;
    }

    // Each run has a view of the rows of its own, so that no view is open for long.
    private void Move()
    {
        while (TryMoveNext())
        {
            lock (_gate) Monitor.PulseAll(_gate);
        }
    }

    private bool TryMoveNext()
    {
        using var rows = _openRows();
        var open = Moment.FindPresent(rows).Run;
        var run = Math.Max(LmdbHistory.OldestTable(open), FirstOf(HistoryRow.Find(rows)));
        while (run < open && (!rows.HasTable(run) || _files.Has(run))) run++;
        if (run >= open) return false;

        using var writer = new RunFileWriter(_files, "run.tmp");
        using (var cursor = rows.OpenRun(run)!)
        {
            for (var more = cursor.Seek(default); more; more = cursor.MoveNext()) writer.Add(cursor.Key, cursor.Value);
        }

        _files.Replace([], writer.Finish(run, run));
        return true;
    }

    private void DropOld()
    {
        // The files first: one that is added meanwhile may belong to later rows. So may those from the open run on, after a crash or a
        // rebuild. A replay relies on them, and drops their tables.
        var all = _files.All;
        uint first;
        using (var rows = _openRows()) first = Math.Min(FirstOf(HistoryRow.Find(rows)), Moment.FindPresent(rows).Run);
        _files.Replace([.. all.Where(file => file.Last < first)], null);
    }

    // The first run that is needed.
    private static uint FirstOf(HistoryRow? history) => history?.FirstRun ?? uint.MaxValue;

    private uint FindFirst() => FirstOf(FindHistory());

    private bool TryMerge()
    {
        HistoryRow history;
        SnapshotTable named;
        using (var rows = _openRows())
        {
            if (HistoryRow.Find(rows) is not { } kept) return false;
            (history, named) = (kept, SnapshotTable.Read(rows));
        }

        return _merge.TryRun(history, named);
    }

    private HistoryRow? FindHistory()
    {
        using var rows = _openRows();
        return HistoryRow.Find(rows);
    }
}
