namespace Gateway.FileSystem.Opens;

/// <summary>
/// The work that must wait until the lock of the opened file is released: sending recalls to holders, closing the opens of disconnected
/// clients, and recording the changes of persistent opens.
/// </summary>
internal sealed class BreakList
{
    private List<(IOpenHolder Holder, CachingRecall Recall)>? _recalls;
    private List<Open>? _ended;
    private List<OpenedFile>? _recorded;

    public bool EndsOpens => _ended is not null;

    public void Add(CachingRecall recall) => (_recalls ??= []).Add((recall.Open.Holder, recall));

    public void AddEnds(IEnumerable<Open> opens)
    {
        _ended ??= [];
        foreach (var open in opens)
        {
            open.IsDoomed = true;
            if (!_ended.Contains(open)) _ended.Add(open);
        }
    }

    /// <summary>
    /// Records a break that needs no acknowledgement. The sequencer orders the record before any change that depends on it.
    /// </summary>
    public void AddRecord(OpenedFile file)
    {
        _recorded ??= [];
        if (file.IsChanged && !_recorded.Contains(file)) _recorded.Add(file);
    }

    /// <summary>Only sends the recalls. For directories, which have no persistent opens, and after the changes were recorded.</summary>
    public void Send()
    {
        if (_recalls is null) return;
        foreach (var (holder, recall) in _recalls) holder.Recall(recall);
        _recalls = null;
    }

    /// <summary>Records the changes, sends the recalls, and closes the opens of disconnected clients.</summary>
    public ValueTask SendAsync()
    {
        if (_recorded is not null || _ended is not null) return RecordAndEndAsync();
        Send();
        return ValueTask.CompletedTask;
    }

    // A change that cannot be recorded now stays marked, and is recorded with the next one.
    private async ValueTask RecordAndEndAsync()
    {
        var (recorded, ended) = (_recorded, _ended);
        (_recorded, _ended) = (null, null);
        foreach (var file in recorded ?? []) await file.Table.RecordAsync(file);
        Send();
        foreach (var open in ended ?? [])
        {
            await open.CloseAsync();
            await WaitUntilDetachedAsync(open);
            open.Holder.Closed(open);
        }
    }

    // Another request may be closing the open. A change that its client has not seen must not enter the journal before that close.
    private static async ValueTask WaitUntilDetachedAsync(Open open)
    {
        while (true)
        {
            Task changed;
            lock (open.Content.Sync)
            {
                if (!open.Content.Opens.Contains(open)) return;
                changed = open.Content.WhenChanged();
            }

            await changed;
        }
    }
}
