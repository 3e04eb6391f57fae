namespace Gateway.Cluster.Machines.Failures;

/// <summary>Why files would be unavailable accepting writes.</summary>
/// <param name="Volume">Empty for etcd.</param>
internal sealed record Stop(StopCause Cause, string Volume = "")
{
    public override string ToString() => Cause switch
    {
        StopCause.Gateway => "no gateway would be left",
        StopCause.Majority => $"volume {Volume} would have no majority of its nodes",
        StopCause.Links => $"no gateway would reach enough nodes of volume {Volume}",
        StopCause.Journal => $"too few nodes of volume {Volume} have caught up",
        StopCause.Copy => $"volume {Volume} would have no complete copy",
        StopCause.Content => $"some files of volume {Volume} could not be read",
        StopCause.Nodes => $"volume {Volume} would have too few nodes for its protection",
        StopCause.Space => $"volume {Volume} would have too few nodes with free space",
        _ => "etcd would have no majority",
    };
}

internal enum StopCause
{
    /// <summary>No gateway can serve the volume.</summary>
    Gateway,

    /// <summary>Too few voters work.</summary>
    Majority,

    /// <summary>The nodes would be enough, but the next owner does not reach them.</summary>
    Links,

    /// <summary>Too many of the voters are behind.</summary>
    Journal,

    /// <summary>No node is known to have all content of a volume that is not spread.</summary>
    Copy,

    /// <summary>Too few nodes are known to have some content of a spread volume.</summary>
    Content,

    /// <summary>A spread volume has too few nodes for the copies that a write waits for.</summary>
    Nodes,

    Space,
    Etcd,
}
