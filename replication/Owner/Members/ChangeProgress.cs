namespace Gateway.Replication.Owner.Members;

/// <summary>Progress of a change of a volume's members, for display.</summary>
public sealed record ChangeProgress
{
    /// <summary>
    /// "learning" (joining nodes receive the journal), "joining" (both the old and the new members count), "copying" (slices
    /// are copied to joining nodes), "ending" (the control record is being changed).
    /// </summary>
    public required string Phase { get; init; }

    /// <summary>The members after the change.</summary>
    public required IReadOnlyList<string> Members { get; init; }

    /// <summary>Bytes of slices that joining nodes are known to lack.</summary>
    public required long BytesLeft { get; init; }

    /// <summary>Recent copying rate, in bytes per second.</summary>
    public required double BytesPerSecond { get; init; }

    /// <summary>Seconds until the known bytes are copied at that rate; null while the change waits for something else.</summary>
    public double? SecondsLeft => BytesLeft > 0 && BytesPerSecond > 0 ? BytesLeft / BytesPerSecond : null;

    /// <summary>What the change waits for.</summary>
    public required string Reason { get; init; }
}
