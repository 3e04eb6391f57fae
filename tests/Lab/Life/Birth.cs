namespace Gateway.Lab.Life;

/// <summary>How the first three machines of a cluster are set up.</summary>
/// <param name="HasWitness">The third is a witness.</param>
/// <param name="OlderProgram">The version that they run at first; null for the one under test.</param>
internal sealed record Birth(bool HasWitness = false, string? OlderProgram = null)
{
    /// <summary>Null draws the size.</summary>
    public int? WitnessMebibytes { get; init; }

    public override string ToString() => $"{(HasWitness ? "two machines and a witness" : "three machines")}{(OlderProgram is null ? "" : " of an older version")}";
}
