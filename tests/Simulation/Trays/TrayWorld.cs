using System.Collections.Immutable;
using Gateway.Replication.Slices;
using Gateway.Replication.Trays;

namespace Gateway.Simulation.Trays;

/// <summary>
/// One tray, its nodes and its owners, under the real <see cref="TrayPlan"/> and <see cref="TrayMove"/>. A seed decides which request is
/// delivered next, and which fault comes between. Faults destroy a shard only while the rest is enough, so any loss is the code's.
/// </summary>
internal sealed class TrayWorld
{
    private const int Steps = 400;
    private const int Slices = 6;

    private static readonly Protection[] Protections = [Protection.Copies(2), Protection.Copies(3), new(2, 1), new(2, 2), new(4, 2)];

    private readonly Random _random;
    private readonly TrayRules _rules;
    private readonly bool _trustsOldRows;
    private readonly List<Action> _events = [];
    private readonly List<TrayOwner> _owners = [];

    /// <summary>Discarded slices that a reader may still want.</summary>
    private readonly HashSet<SliceId> _lingering = [];
    private Protection _protection = Protection.Copies(3);

    /// <param name="trustsOldRows">A wrong rule: an owner drops every shard that its row does not name.</param>
    public TrayWorld(int seed, TrayRules rules, bool trustsOldRows)
    {
        (_random, _rules, _trustsOldRows) = (new Random(seed), rules, trustsOldRows);
        Row = new Tray(new TrayId(1, TrayId.FirstOpened), 0, [.. Nodes.Keys.Take(3).Select(Shard.FirstCopy)]);
        Live = [.. Enumerable.Range(0, Slices).Select(at => new SliceRef(Row.Id[at], 1000, 0))];

        // Each slice is durable on two of the three.
        foreach (var slice in Live)
        {
            foreach (var shard in Row.Shards.RemoveAt(_random.Next(3))) Nodes[shard.Node].Store(shard, slice.Id);
        }

        _owners.Add(new TrayOwner(this));
    }

    public SortedDictionary<string, TrayNode> Nodes { get; } = new(Enumerable.Range(0, 8).ToDictionary(at => $"n{at}", _ => new TrayNode()), StringComparer.Ordinal);

    /// <summary>The committed row.</summary>
    public Tray Row { get; set; }

    public ImmutableList<SliceRef> Live { get; private set; }

    public TrayOwner Owner => _owners[^1];

    public int Moves { get; set; }

    /// <summary>Null if nothing was lost, and the tray has reached its protection once the faults had ended.</summary>
    public string? Run()
    {
        for (var step = 0; step < 3 * Steps; step++)
        {
            if (step == Steps) Calm();
            if (step < Steps && _random.Next(6) == 0) Disturb();
            else if (_events.Count != 0) Deliver();
            Owner.Work(Plan(), _rules);
            if (Live.Select(slice => slice.Id).Concat(_lingering).FirstOrDefault(slice => !IsReadable(slice)) is { Epoch: > 0 } lost) return $"step {step}: slice {lost} is lost";
            if (Row.Shards.DistinctBy(shard => shard.Node).Count() != Row.Shards.Length) return $"step {step}: a node has two shards";
        }

        return Row.Protection == _protection && Row.Pending.IsEmpty ? null : $"the tray has protection {Row.Protection}, not {_protection}";
    }

    /// <summary>Completes at some later step, with the result that the function has then.</summary>
    public Task<T> LaterAsync<T>(Func<T> happens)
    {
        var done = new TaskCompletionSource<T>();
        _events.Add(() => done.SetResult(happens()));
        return done.Task;
    }

    public Task WaitForReadersAsync()
    {
        var before = _lingering.ToList();
        return LaterAsync(() => before.RemoveAll(_lingering.Remove));
    }

    /// <param name="row">Null for the committed one.</param>
    /// <param name="without">The nodes whose shards do not count.</param>
    public bool IsReadable(SliceId slice, Tray? row = null, Predicate<string>? without = null) =>
        (row ??= Row).Shards.Count(shard => without?.Invoke(shard.Node) != true && Nodes[shard.Node].Has(shard, slice)) >= row.Protection.DataColumns;

    private TrayPlan Plan() => new(
        new NodeMap([.. Nodes.Select(node => new NodeFacts(new StorageNode(node.Key, node.Key) { State = node.Value.State }, node.Value.IsUp ? Presence.Up : Presence.Down) { FreeBytes = 1 << 30 })]),
        _protection, 0, _random);

    private void Deliver()
    {
        var at = _random.Next(_events.Count);
        var next = _events[at];
        _events.RemoveAt(at);
        next();
    }

    private void Calm()
    {
        foreach (var node in Nodes.Values) (node.IsUp, node.IsFull, node.State) = (true, false, StorageState.Active);
    }

    private void Disturb()
    {
        var (name, node) = Nodes.ElementAt(_random.Next(Nodes.Count));
        switch (_random.Next(9))
        {
            case 0:
                node.IsUp = !node.IsUp || _random.Next(3) != 0;
                break;
            case 1:
                node.IsFull = !node.IsFull && _random.Next(3) == 0;
                break;
            case 2:
                node.State = node.State == StorageState.Active && _random.Next(2) == 0 ? StorageState.Draining : StorageState.Active;
                break;
            case 3:
                _protection = Protections[_random.Next(Protections.Length)];
                break;
            case 4:
                _owners.Add(new TrayOwner(this));
                break;
            case 5:
                Discard();
                break;
            case 6:
                Empty(name);
                break;
            default:
                // Any owner, with the row that it knows.
                var row = _owners[_random.Next(_owners.Count)].Row;
                node.Drop(number => _trustsOldRows ? !row.AllShards.Any(shard => shard.Node == name && shard.Number == number) : row.HasGivenUp(name, number));
                break;
        }
    }

    private void Discard()
    {
        if (Live.Count == 1 || _random.Next(3) != 0) return;

        var slice = Live[_random.Next(Live.Count)];
        Live = Live.Remove(slice);
        _lingering.Add(slice.Id);
    }

    // Between the last answer of a node and the commit, its loss is a loss from the new shards, which this does not judge.
    private void Empty(string node)
    {
        if (!Owner.IsPastFill && Live.Select(slice => slice.Id).Concat(_lingering).All(slice => IsReadable(slice, null, other => other == node))) Nodes[node].Empty();
    }
}
