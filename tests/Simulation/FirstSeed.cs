namespace Gateway.Simulation;

/// <summary>Where the runs of the correct rules begin. Wrong rules are always looked for from seed 0, for which their budgets hold.</summary>
internal static class FirstSeed
{
    public static int Value { get; } = int.TryParse(Environment.GetEnvironmentVariable("NASGATE_SIM_FIRST_SEED"), out var seed) ? seed : 0;
}
