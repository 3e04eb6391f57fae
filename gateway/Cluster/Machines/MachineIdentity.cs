using System.Net;
using System.Text.Json.Serialization;

namespace Gateway.Cluster.Machines;

/// <summary>The file <c>machine/machine.json</c>: what a member must know before it reaches the control plane.</summary>
internal sealed record MachineIdentity
{
    public const int FormatNow = 1;

    public int Format { get; init; } = FormatNow;

    public required Guid Cluster { get; init; }

    /// <summary>The record of this machine, as it was last seen.</summary>
    public required MachineRecord Own { get; init; }

    /// <summary>The records of the other machines, as they were last seen.</summary>
    public required IReadOnlyList<MachineRecord> Peers { get; init; }

    /// <summary>
    /// The defaults of this machine's settings, by their command-line names. They come from the first machine, so that
    /// clients find the same ports and the same protection at every gateway.
    /// </summary>
    public IReadOnlyDictionary<string, string>? Settings { get; init; }

    [JsonIgnore]
    public string Name => Own.Name;

    [JsonIgnore]
    public IPAddress Address => IPAddress.Parse(Own.Address);

    [JsonIgnore]
    public MachinePorts Ports => Own.Ports;
}
