namespace Gateway.Simulation.History;

/// <summary>What differs from seed to seed, so that a run with few kinds of faults goes deeper into each. "One in" so many steps.</summary>
internal sealed class HistoryKnobs(Random random)
{
    public int Gateways { get; } = random.Next(1, 4);

    /// <summary>A run is full when it has so many bytes.</summary>
    public long RunBytes { get; } = Pick(random, 600, 2_000, 8_000);

    public int StateHashEvery { get; } = Pick(random, 5, 40);

    public int KillOneIn { get; } = Pick(random, 30, 100, 1_000);

    public int CheckpointOneIn { get; } = Pick(random, 20, 60, 150);

    public int UnansweredOneIn { get; } = Pick(random, 3, 20, int.MaxValue);

    public int RebuildOneIn { get; } = Pick(random, 25, 60, int.MaxValue);

    public int MoveOneIn { get; } = Pick(random, 10, 30, 100);

    public int SwitchOneIn { get; } = Pick(random, 40, 150, int.MaxValue);

    public int SetClockOneIn { get; } = Pick(random, 20, 80, int.MaxValue);

    /// <summary>The longest time between two steps.</summary>
    public int PauseMilliseconds { get; } = Pick(random, 300, 1_500, 5_000);

    /// <summary>How long the history is kept at first.</summary>
    public uint WindowSeconds { get; } = (uint)Pick(random, 20, 100, 1_000);

    public int NameOneIn { get; } = Pick(random, 15, 60, int.MaxValue);

    public int ChangeMembersOneIn { get; } = Pick(random, 6, 30, int.MaxValue);

    public int CancelOneIn { get; } = Pick(random, 4, int.MaxValue);

    /// <summary>One in so many copies of slices is not taken, because the node does not answer.</summary>
    public int SilentOneIn { get; } = Pick(random, 3, 20, int.MaxValue);

    /// <summary>How often a full disk shortens the window when the floor moves.</summary>
    public int FullOneIn { get; } = Pick(random, 3, int.MaxValue);

    public int ThinOneIn { get; } = Pick(random, 10, 40, int.MaxValue);

    private static int Pick(Random random, params ReadOnlySpan<int> values) => values[random.Next(values.Length)];
}
