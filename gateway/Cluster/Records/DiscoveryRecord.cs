using System.Text.RegularExpressions;
using Gateway.Replication.Control;

namespace Gateway.Cluster.Records;

/// <summary>Key <c>discovery</c>: the name of the cluster in its network, and whether it is announced (ADR 44).</summary>
internal sealed partial record DiscoveryRecord
{
    public const string Key = "discovery";

    /// <summary>The limit of NetBIOS, whose names Explorer shows.</summary>
    public const int NameLettersMax = 15;

    /// <summary>Any host of the network can claim a name, and must not cause writes without end.</summary>
    public const int NumberMax = 20;

    public const string NameForm = "1 to 15 letters from a to z, digits and hyphens, with a letter first and no hyphen last";

    public bool On { get; init; } = true;

    /// <summary>The name that the administrator has chosen.</summary>
    public string Name { get; init; } = "nasgate";

    /// <summary>Grows when another device has the name. It is kept, so that two servers never swap their names (RFC 6762 §9).</summary>
    public int Number { get; init; } = 1;

    /// <summary>In lower case only.</summary>
    public static bool IsName(string name) => NamePattern().IsMatch(name);

    /// <param name="value">Null if the key is absent.</param>
    /// <param name="source">Where the value is, for the message.</param>
    /// <exception cref="StartException">The value is not a valid record.</exception>
    public static DiscoveryRecord Read(ControlValue? value, string source = ClusterJson.ControlPlane)
    {
        var record = value is null ? new() : ClusterJson.Read(Key, value, ClusterJson.TypeWithDefaults<DiscoveryRecord>(), source);
        return IsName(record.Name) && record.Number is >= 1 and <= NumberMax
            ? record
            : throw new StartException($"{Key} in {source} needs a name of {NameForm}, and a number from 1 to {NumberMax}");
    }

    /// <summary>The name with its number, without <c>.local</c>.</summary>
    public string NameInUse()
    {
        var suffix = Number == 1 ? "" : $"-{Number}";
        return Name[..Math.Min(Name.Length, NameLettersMax - suffix.Length)].TrimEnd('-') + suffix;
    }

    [GeneratedRegex(@"\A[a-z]([a-z0-9-]{0,13}[a-z0-9])?\z")]
    private static partial Regex NamePattern();
}
