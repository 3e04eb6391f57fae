namespace Gateway.Bench;

/// <summary>How much one round does.</summary>
/// <param name="Mebibytes">Size of the large file.</param>
/// <param name="Files">Small files; also the number of random reads and of a database's calls, and half the number of random writes.</param>
/// <param name="Depth">Calls under way.</param>
internal sealed record LoadSize(int Mebibytes, int Files, int Depth)
{
    /// <summary>A phase that is repeated alone, to profile it; null for a whole round.</summary>
    public Phase? Only { get; init; }

    /// <summary>Leaves out the phases that change nothing.</summary>
    public bool OnlyWrites { get; init; }

    /// <summary>What a whole round does.</summary>
    public IEnumerable<Phase> Phases => Enum.GetValues<Phase>().Where(phase => !OnlyWrites || phase.IsWrite());

    /// <summary>The phases whose rates are shown.</summary>
    public IEnumerable<Phase> Shown => Only is { } only ? [only] : Phases;

    /// <summary>Transaction ids that a round may take up; a call takes 256.</summary>
    public uint XidsPerRound => unchecked((uint)(Mebibytes * 2 + Files * 12 + 1000) << 8);
}
