using Gateway.Replication.Store.History;

namespace Gateway.Replication.Store;

/// <summary>Adds up the content that the committed mutations of this owner have released. Only reports of free space use it.</summary>
/// <remarks>The sequencer changes it before it answers the mutations. Any thread may read it.</remarks>
internal sealed class ReleaseTally
{
    private readonly Lock _gate = new();
    private ReleasedBytes _added;
    private (ulong Index, ReleasedBytes Bytes) _published;

    /// <summary>The sums, and the last journal entry that they include.</summary>
    public (ulong Index, ReleasedBytes Bytes) Current
    {
        get
        {
            lock (_gate) return _published;
        }
    }

    public void Add(ReleasedBytes bytes) => _added = _added.Plus(bytes);

    public void Publish(ulong index)
    {
        lock (_gate) _published = (index, _added);
    }
}

/// <summary>Sizes of slices that no file needs any longer.</summary>
/// <param name="Window">What the window of the history has gained; negative if it has lost more.</param>
/// <param name="Discarded">What the nodes may delete.</param>
/// <param name="Named">What the snapshots have gained.</param>
/// <param name="RuleChanges">Of snapshots and of the protection. Each may move slices between these sums, which they do not show.</param>
internal readonly record struct ReleasedBytes(ClassBytes Window = default, long Discarded = 0, long Named = 0, long RuleChanges = 0)
{
    public ReleasedBytes Plus(ReleasedBytes other) =>
        new(Window.Plus(other.Window), Discarded + other.Discarded, Named + other.Named, RuleChanges + other.RuleChanges);
}
