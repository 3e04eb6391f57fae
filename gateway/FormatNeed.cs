namespace Gateway;

/// <summary>A feature that writes something which older versions cannot read or would misread (formats.md).</summary>
/// <param name="Feature">The subject of a message such as "history needs Nasgate 0.2".</param>
/// <param name="Format">The first format that has the feature.</param>
public sealed record FormatNeed(string Feature, int Format)
{
    /// <summary>The newest format that this program knows.</summary>
    public const int Newest = 11;

    /// <summary>The nodes must know the format too, and not only the gateways.</summary>
    public bool OfNodes { get; init; }

    /// <summary>The version of Nasgate that has brought a format. Users know only that number.</summary>
    public static string VersionOf(int format) => $"0.{format}";

    /// <summary>The version of a process, from what it publishes. Until format 7, all programs called themselves 0.1.0.</summary>
    public static string VersionOf(int format, string published) =>
        published.StartsWith("0.1.0", StringComparison.Ordinal) ? VersionOf(format) + published["0.1".Length..] : published;
}
