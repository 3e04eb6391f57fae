using System.CommandLine;
using Gateway.Replication.Quorum;

namespace Gateway.Settings;

/// <summary>The settings of a gateway's nodes: <c>up</c> starts its own, <c>serve</c> connects to others.</summary>
internal sealed class NodeSettings
{
    private readonly Setting<int> _count = new(
        "nodes COUNT", "number of backend nodes: odd, up to 7", "an odd number from 1 to 7", 3, SettingParsers.NodeCount);

    private readonly Setting<bool> _witness = new(
        "witness", "the last node is a witness: it votes and keeps the journal but no content", "true or false", false,
        SettingParsers.Flag);

    private readonly Setting<IReadOnlyList<NodeEndPoint>> _nodes = new(
        "nodes ID=ADDRESS:PORT[/witness],…",
        "the backend nodes, required without etcd; a witness votes and keeps the journal but no content",
        "id=address:port,id=address:port/witness,… with distinct ids and addresses",
        [],
        SettingParsers.Nodes);

    /// <summary>The options of <c>up</c>.</summary>
    public IEnumerable<Option> OwnOptions => [_count.Option, _witness.Option];

    /// <summary>The options of <c>serve</c>.</summary>
    public IEnumerable<Option> ElsewhereOptions => [_nodes.Option];

    /// <summary>How many nodes <c>up</c> starts, and whether the last one is a witness.</summary>
    /// <exception cref="SettingException">Too few nodes would be left to store content.</exception>
    public (int Count, bool Witness) ReadOwn(ParseResult parse, SettingSources sources)
    {
        var (count, witness) = (_count.Read(parse, sources), _witness.Read(parse, sources));
        if (witness) RefuseUnsound("--witness", count, 1);
        return (count, witness);
    }

    /// <summary>The nodes given to <c>serve</c>; empty when none are given.</summary>
    /// <exception cref="SettingException">Too few of the nodes store content.</exception>
    public IReadOnlyList<NodeEndPoint> ReadElsewhere(ParseResult parse, SettingSources sources)
    {
        var nodes = _nodes.Read(parse, sources);
        if (nodes.Count > 0) RefuseUnsound("--nodes", nodes.Count, nodes.Count(node => node.Witness));
        return nodes;
    }

    private static void RefuseUnsound(string option, int nodes, int witnesses)
    {
        if (!QuorumRule.HasEnoughData(nodes, nodes - witnesses))
        {
            throw new SettingException(
                $"{option}: too many witnesses ({witnesses} of {nodes} nodes); the maximum is 1 of 3, 2 of 5 or 3 of 7");
        }
    }
}
