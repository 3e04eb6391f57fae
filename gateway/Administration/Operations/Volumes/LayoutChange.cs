namespace Gateway.Administration.Operations.Volumes;

/// <summary>A change of a volume's layout. What is left out stays as it is.</summary>
internal sealed record LayoutChange
{
    /// <summary>Confirms the first change, which spreads the volume and cannot be undone.</summary>
    public bool Spreads { get; init; }

    public bool DryRun { get; init; }

    public string? Protection { get; init; }

    public long? ColdAfterSeconds { get; init; }

    /// <summary>The directory gives up its own protection.</summary>
    public bool Inherits { get; init; }

    public int? Voters { get; init; }

    public string? Joins { get; init; }

    /// <summary>Of the joining node, as are location and weight.</summary>
    public string? Address { get; init; }

    public string? Location { get; init; }

    public double? Weight { get; init; }

    /// <summary>The active nodes of the other spread volumes join too.</summary>
    public bool JoinsOthers { get; init; }

    public string? Drains { get; init; }

    public string? Lost { get; init; }

    public long? BytesPerSecond { get; init; }
}
