namespace Gateway;

/// <summary>A feature that writes something which older versions cannot read or would misread (formats.md).</summary>
/// <param name="Feature">The subject of a message such as "history needs format 2".</param>
/// <param name="Format">The first format that has the feature.</param>
public sealed record FormatNeed(string Feature, int Format)
{
    /// <summary>The newest format that this program knows.</summary>
    public const int Newest = 7;

    /// <summary>The nodes must know the format too, and not only the gateways.</summary>
    public bool OfNodes { get; init; }
}
