using Gateway.Replication.Control;

namespace Gateway.Cluster.Records;

/// <summary>The versions of the gateways and nodes that are registered in the control plane, at one moment. Immutable.</summary>
internal sealed class ProcessVersions(IReadOnlyList<ProcessVersion> all)
{
    public static string OwnVersion => VersionRecord.Own.Version!;

    /// <summary>Gateways before nodes, each by name.</summary>
    public IReadOnlyList<ProcessVersion> All => all;

    /// <summary>
    /// Reads the gateways that run or are remembered, and the registered nodes that are members of a volume. The registration of a node
    /// outlasts its removal, so other nodes do not count.
    /// </summary>
    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    public static async Task<ProcessVersions> ReadAsync(IControlPlane control, CancellationToken cancellation)
    {
        var running = (await control.ListAsync(GatewayRecord.Prefix, cancellation)).Values;
        var records = (await control.ListAsync(VersionRecord.Prefix, cancellation)).Values;
        var gateways = new SortedDictionary<string, ProcessVersion>(StringComparer.Ordinal);
        foreach (var (key, value) in records.Where(pair => pair.Key.StartsWith(VersionRecord.GatewayPrefix, StringComparison.Ordinal)))
            Add(key[VersionRecord.GatewayPrefix.Length..], VersionRecord.Read(value), isStopped: true);
        foreach (var (key, value) in running)
            Add(key[GatewayRecord.Prefix.Length..], VersionRecord.Of(KnownGateways.Read(value)), isStopped: false);

        var nodes = (await ListMembersAsync(control, cancellation)).Select(name => ProcessVersion.Of(
            ProcessVersion.Node, name, VersionRecord.Read(records.GetValueOrDefault(VersionRecord.NodePrefix + name))));
        return new ProcessVersions([.. gateways.Values, .. nodes]);

        void Add(string name, VersionRecord record, bool isStopped) =>
            gateways[name] = ProcessVersion.Of(ProcessVersion.Gateway, name, record) with { Stopped = isStopped };
    }

    /// <summary>With a gateway that runs this program, whatever the control plane still says about it.</summary>
    public ProcessVersions WithOwn(string gateway) => new(
    [
        .. all.Where(process => !(process.IsGateway() && process.Name == gateway))
            .Append(ProcessVersion.Of(ProcessVersion.Gateway, gateway, VersionRecord.Own))
            .OrderBy(process => !process.IsGateway()).ThenBy(process => process.Name, StringComparer.Ordinal),
    ]);

    public bool Allows(FormatNeed need) => !all.Any(process => process.Lacks(need));

    /// <exception cref="OperationException">A process is too old. The message names all such processes.</exception>
    public void Require(FormatNeed need)
    {
        var older = all.Where(process => process.Lacks(need)).ToList();
        if (older.Count == 0) return;

        var names = string.Join(", ", older.Select(process => $"{process.Role} {process.Name}{(process.Stopped ? " (stopped)" : "")}"));
        var (verb, them) = older.Count == 1 ? ("has", "it") : ("have", "them");
        var retired = older.Find(process => process.Stopped) is { } stopped
            ? $"; if {stopped.Name} will not be started again: nasgate gateway remove {stopped.Name}"
            : "";
        throw OperationException.Conflict(
            $"{need.Feature} needs Nasgate {FormatNeed.VersionOf(need.Format)}, but {names} {verb} an older version",
            $"upgrade {them} first{retired}");
    }

    private static async Task<IEnumerable<string>> ListMembersAsync(IControlPlane control, CancellationToken cancellation)
    {
        var registered = (await control.ListAsync(NodeRecord.Prefix, cancellation)).Values;
        var members = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var (key, value) in (await control.ListAsync(VolumeRecords.Prefix, cancellation)).Values)
        {
            try
            {
                var volume = VolumeRecords.Read(key[VolumeRecords.Prefix.Length..], value);
                members.UnionWith(volume.AllNodes());
            }
            catch (ControlPlaneException)
            {
                // The volume reports its invalid record itself. Any node may be a member of it.
                members.UnionWith(registered.Keys.Select(node => node[NodeRecord.Prefix.Length..]));
            }
        }

        return members.Where(name => registered.ContainsKey(NodeRecord.Prefix + name));
    }
}

/// <summary>A gateway or node in the status. Scripts rely on the names.</summary>
/// <param name="Role">"gateway" or "node".</param>
/// <param name="Name">The name of the gateway or node.</param>
/// <param name="Version">As nasgate --version prints it. Null for a version before 0.4.</param>
/// <param name="Format">The newest format that it is known to read.</param>
/// <param name="Stopped">True for a gateway that stopped within the last day. Always false for a node.</param>
internal sealed record ProcessVersion(string Role, string Name, string? Version, int Format, bool Stopped = false)
{
    public const string Gateway = "gateway";
    public const string Node = "node";

    /// <summary>The status has it in a list of its own, with the nodes that have not registered.</summary>
    internal bool? Encrypted { get; init; }

    public static ProcessVersion Of(string role, string name, VersionRecord record) =>
        new(role, name, record.Version, record.Format) { Encrypted = record.Encrypted };

    public bool IsGateway() => Role == Gateway;

    public bool Lacks(FormatNeed need) => Format < need.Format && (need.OfNodes || IsGateway());
}
