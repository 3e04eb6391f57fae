using Gateway.Cluster.Records;
using Gateway.Replication.Salvage;

namespace Gateway.Cluster.Recovery;

/// <summary>The nodes that a recovery reads: the stopped ones in the data directory, and running ones elsewhere.</summary>
internal sealed class NodeSurvey : IAsyncDisposable
{
    private readonly List<StoppedNode> _own = [];
    private readonly List<ISurveyedCopy> _copies = [];
    private readonly SortedDictionary<string, string> _unreachable = new(StringComparer.Ordinal);

    public IReadOnlyList<StoppedNode> Own => _own;

    /// <summary>Why nodes did not respond, by their names.</summary>
    public IReadOnlyDictionary<string, string> Unreachable => _unreachable;

    /// <exception cref="OperationException">The node is running.</exception>
    public static StoppedNode Lock(string directory) =>
        StoppedNode.TryOpen(directory) ?? throw OperationException.Conflict($"{directory} is in use by a running nasgate: stop it first");

    /// <summary>Keeps the nodes of the data directory from starting.</summary>
    /// <inheritdoc cref="Lock" path="/exception"/>
    public void LockOwn(string data)
    {
        foreach (var directory in LostSecret.FindOwnNodes(data)) _own.Add(Lock(directory));
    }

    /// <summary>Gives the locked nodes the names under which they were written. One that has none of these is left out.</summary>
    public void NameOwn(IReadOnlyList<string> names)
    {
        foreach (var node in _own.FindAll(node => !node.TakeWrittenName(names)))
        {
            _own.Remove(node);
            node.Dispose();
        }
    }

    /// <param name="acceptsPartial">Records that the secret does not authenticate may be used.</param>
    public async Task<IReadOnlyList<FoundVolume>> ReadAsync(
        IEnumerable<RunningNode> others, RecordsSeal seal, bool acceptsPartial, CancellationToken cancellation)
    {
        foreach (var copy in _own.SelectMany(node => node.OpenCopies())) _copies.Add(copy);

        var asked = others.Where(node => !_own.Exists(own => own.Name == node.Name))
            .Select(node => (node.Name, Copies: node.OpenCopiesAsync(cancellation))).ToList();
        foreach (var (name, copies) in asked)
        {
            try
            {
                _copies.AddRange(await copies);
            }
            catch (IOException error)
            {
                _unreachable[name] = error.Message;
            }
        }

        var volumes = new List<FoundVolume>();
        foreach (var copies in _copies.GroupBy(copy => copy.Head.Volume))
            volumes.Add(await FoundVolume.ReadAsync(copies, seal, acceptsPartial, cancellation));
        return volumes;
    }

    /// <summary>Keeps the stopped survivors of a forced volume from taking damage for an interrupted write.</summary>
    public void KeepLastFlush(PlannedVolume volume)
    {
        foreach (var node in _own.Where(node => volume.Survivors.Any(copy => copy.Head.Node == node.Name)))
            node.KeepLastFlush(volume.Found.Id);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var copy in _copies) await copy.DisposeAsync();
        foreach (var node in _own) node.Dispose();
    }
}
