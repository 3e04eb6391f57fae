using Gateway.Replication.Checksums;
using Gateway.Replication.Links;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Slices;
using Gateway.Replication.Wire;
using Gateway.Simulation.Cluster;

namespace Gateway.Simulation.Relay;

/// <summary>
/// Drives the owner's <see cref="RelayHop"/> and the nodes' <see cref="SlicePulls"/> along chains of any order. A minority of the nodes
/// fails in any way, any node may fail as a source, and another owner may take over.
/// </summary>
internal sealed class RelayWorld
{
    private const ulong Epoch = 5;
    private const int Slices = 40;
    private const int RunMilliseconds = 4000;

    private readonly Scheduler _scheduler = new();
    private readonly ScheduledTime _time;
    private readonly Random _random;
    private readonly RelayRules _rules;
    private readonly Node[] _nodes;
    private bool _hasSuccessor;
    private int _ended;

    public RelayWorld(int seed, RelayRules rules)
    {
        (_time, _random, _rules) = (new ScheduledTime(_scheduler), new Random(seed), rules);
        _nodes = [.. Enumerable.Range(0, 3 + _random.Next(3)).Select(_ => new Node(new WriteLoad(_time)))];
    }

    private enum Fault
    {
        None,
        Slow,
        Silent,
        Refuses,
        Rotten,
    }

    public HashSet<string> Problems { get; } = [];

    public int Pulled { get; private set; }

    private int Majority => _nodes.Length / 2 + 1;

    public void Run()
    {
        foreach (var node in _nodes[Majority..]) Sometime(() => node.Disk = (Fault)_random.Next((int)Fault.Rotten));
        foreach (var node in _nodes.Concat(_nodes)) Sometime(() => node.AsSource = _random.GetItems(Enum.GetValues<Fault>(), 1)[0]);
        foreach (var node in _nodes.Where(_ => _random.Next(10) == 0)) Sometime(() => (node.Promised, _hasSuccessor) = (Epoch + 1, true));
        foreach (var number in Enumerable.Range(1, Slices)) Sometime(() => _ = WriteAsync(number));
        while (_ended < Slices && _scheduler.RunNext(long.MaxValue)) continue;
        Check(_ended == Slices, "a write never ends");
    }

    private void Sometime(Action action) => _scheduler.After(_random.Next(RunMilliseconds) * 1_000_000L, action);

    private void Check(bool holds, string problem)
    {
        if (!holds) Problems.Add(problem);
    }

    private async Task WriteAsync(int number)
    {
        var (bytes, began, copies) = (BitConverter.GetBytes(number), _time.GetTimestamp(), 0);
        var write = new WriteSliceRequest(Guid.Empty, Epoch, new SliceRef(new SliceId(Epoch, (ulong)number), bytes.Length, Crc32C.Compute(bytes)), false);
        Node[] chain = [.. _nodes];
        _random.Shuffle(chain);
        List<Task<NodeOutcome?>> outcomes = [CountAsync(chain[0], SendAsync(chain[0], write, bytes))];
        foreach (var (source, target) in chain.Zip(chain.Skip(1)))
        {
            var hop = new RelayHop(source.Load, target.Load, _time)
            {
                PullAsync = () => PullAsync(target, source, write),
                SendAsync = () => SendAsync(target, write, bytes),
                IsAwaited = () => copies < Majority,
                Rules = _rules,
            };
            outcomes.Add(CountAsync(target, hop.RunAsync(outcomes[^1])));
        }

        await Task.WhenAll(outcomes);
        _ended++;

        async Task<NodeOutcome?> CountAsync(Node node, Task<NodeOutcome?> delivery)
        {
            var outcome = await delivery;
            Check(outcome is NodeOutcome.Ok or NodeOutcome.Fenced || node.Disk != Fault.None, "a working node gets no copy");
            if (outcome != NodeOutcome.Ok) return outcome;

            Check(node.Flushed.TryGetValue(write.Slice.Id, out var flushed), "a copy counts before it is flushed");
            Check(flushed?.SequenceEqual(bytes) != false, "a wrong copy counts");
            Check(++copies != Majority || _hasSuccessor || _time.GetElapsedTime(began).TotalSeconds <= 1, "a client waits over a second");
            return outcome;
        }
    }

    private async Task<NodeOutcome?> SendAsync(Node node, WriteSliceRequest write, byte[] bytes)
    {
        var transfer = node.Load.Begin(bytes.Length);
        await PassAsync(Fault.None);
        var outcome = (await StoreAsync(node, write, bytes)).Outcome;
        node.Load.End(transfer, isDirect: true, isStored: outcome == NodeOutcome.Ok);
        return node.Disk == Fault.Silent ? null : outcome;
    }

    private async Task<NodeOutcome?> PullAsync(Node node, Node source, WriteSliceRequest write)
    {
        var pulls = new SlicePulls((pull, limit) => FetchAsync(source, pull.SourceId, limit), (request, data, _) => StoreAsync(node, request, data.Bytes.ToArray()), _time) { Rules = _rules };
        await PassAsync(Fault.None);
        var reply = await pulls.RunAsync(new PullSliceRequest(write, default, write.Slice.Id, 0), default);
        if (reply.Written == NodeOutcome.Ok) Pulled++;
        return node.Disk == Fault.Silent ? null : reply.Written;
    }

    private async Task<LinkAnswer<ReadSliceReply>> FetchAsync(Node source, SliceId slice, CancellationToken limit)
    {
        await PassAsync(source.AsSource).WaitAsync(limit);
        if (source.AsSource == Fault.Refuses) throw new IOException("refused");
        if (!source.Flushed.TryGetValue(slice, out var bytes)) return new(true, new(NodeOutcome.Absent, default));
        return new(true, new(NodeOutcome.Ok, default), new LentPayload(source.AsSource == Fault.Rotten ? new byte[bytes.Length] : bytes, null));
    }

    private async ValueTask<WriteSliceReply> StoreAsync(Node node, WriteSliceRequest write, byte[] bytes)
    {
        if (write.Epoch < node.Promised) return new(NodeOutcome.Fenced, 0);
        await PassAsync(node.Disk);
        if (node.Disk is Fault.Refuses or Fault.Silent) return new(NodeOutcome.NoSpace, 0);
        node.Flushed.TryAdd(write.Slice.Id, bytes);
        return new(NodeOutcome.Ok, 0);
    }

    private Task PassAsync(Fault fault) =>
        Task.Delay(TimeSpan.FromMilliseconds(fault == Fault.Silent ? 20_000 : _random.Next(1, fault == Fault.Slow ? 4000 : 50)), _time);

    private sealed record Node(WriteLoad Load)
    {
        public Dictionary<SliceId, byte[]> Flushed { get; } = [];

        public ulong Promised { get; set; } = Epoch;

        public Fault Disk { get; set; }

        /// <summary>What other nodes meet. The owner does not notice it.</summary>
        public Fault AsSource { get; set; }
    }
}
