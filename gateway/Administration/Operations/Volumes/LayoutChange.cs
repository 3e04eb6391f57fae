namespace Gateway.Administration.Operations.Volumes;

/// <summary>A change of a volume's layout. What is left out stays as it is.</summary>
internal sealed record LayoutChange
{
    /// <summary>Confirms the first change, which spreads the volume and cannot be undone.</summary>
    public bool Spreads { get; init; }

    /// <summary>Only check the change. An address is registered all the same.</summary>
    public bool DryRun { get; init; }

    /// <summary>A number of copies, or k+m such as "4+2".</summary>
    public string? Protection { get; init; }

    /// <summary>The age at which content is coded.</summary>
    public long? ColdAfterSeconds { get; init; }

    /// <summary>The directory at <c>path</c> gives up its own protection.</summary>
    public bool Inherits { get; init; }

    /// <summary>How many nodes keep the journal: 1, 3, 5 or 7.</summary>
    public int? Voters { get; init; }

    /// <summary>The node to add. One that the volume has is changed, and becomes active again.</summary>
    public string? Joins { get; init; }

    /// <summary>The address of that node, unless the cluster knows it.</summary>
    public string? Address { get; init; }

    /// <summary>Where that node is: HOST, RACK/HOST or ZONE/RACK/HOST.</summary>
    public string? Location { get; init; }

    /// <summary>Multiplies the free space of that node when nodes are chosen. From 0.01 to 100.</summary>
    public double? Weight { get; init; }

    /// <summary>Add the active nodes of the other spread volumes.</summary>
    public bool JoinsOthers { get; init; }

    /// <summary>The node whose content and vote are to go elsewhere.</summary>
    public string? Drains { get; init; }

    /// <summary>The node that will not return. Its content is rebuilt at once.</summary>
    public string? Lost { get; init; }

    /// <summary>The limit for copying, from 1 MiB to 1 TiB per second.</summary>
    public long? BytesPerSecond { get; init; }
}
