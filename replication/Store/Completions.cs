using System.Collections.Concurrent;

namespace Gateway.Replication.Store;

/// <summary>
/// Completes mutations on the <see cref="Workers"/>, in groups. One work item per mutation would cost more than most continuations. The
/// sequencer does not complete them itself, because the continuations would then run on its thread.
/// </summary>
/// <param name="room">Limits how many mutations wait. Completed ones give their places back.</param>
internal sealed class Completions(SemaphoreSlim room)
{
    /// <summary>How many continuations run one after another. Few, so that the last one does not wait for long.</summary>
    private const int GroupMax = 16;

    private readonly ConcurrentQueue<Group> _groups = new();
    private Group? _open;

    /// <summary>Sequencer only.</summary>
    public void Add(PendingMutation mutation, StoreOutcome outcome) => Add(mutation, outcome, cancelled: false);

    /// <summary>Sequencer only.</summary>
    public void AddCancelled(PendingMutation mutation) => Add(mutation, default, cancelled: true);

    /// <summary>Hands everything added so far to another thread.</summary>
    public void Dispatch()
    {
        if (_open is not { } group) return;
        _open = null;
        room.Release(group.Count);
        Workers.Run(group);
    }

    private void Add(PendingMutation mutation, StoreOutcome outcome, bool cancelled)
    {
        if (_open is null && !_groups.TryDequeue(out _open)) _open = new Group(_groups);
        _open.Add(mutation, outcome, cancelled);
        if (_open.Count == GroupMax) Dispatch();
    }

    private sealed class Group(ConcurrentQueue<Group> groups) : IThreadPoolWorkItem
    {
        private readonly (PendingMutation Mutation, StoreOutcome Outcome, bool Cancelled)[] _items =
            new (PendingMutation, StoreOutcome, bool)[GroupMax];

        public int Count { get; private set; }

        public void Add(PendingMutation mutation, StoreOutcome outcome, bool cancelled) =>
            _items[Count++] = (mutation, outcome, cancelled);

        public void Execute()
        {
            using var cork = Cork.Set();
            for (var i = 0; i < Count; i++)
            {
                var (mutation, outcome, cancelled) = _items[i];
                _items[i] = default;
                if (cancelled) mutation.Cancel();
                else mutation.Complete(outcome);
            }

            Count = 0;
            groups.Enqueue(this);
        }
    }
}
