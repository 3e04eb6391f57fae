using System.Globalization;
using System.Security.Cryptography;

namespace Gateway.Lab.Life;

/// <summary>Lives whose machines and steps a seed draws. See <c>life-test.md</c>.</summary>
[TestFixture, Category("Life")]
public sealed class LifeTests
{
    private const int MinutesFirst = 15;
    private const string OlderCommit = "8dbc575";

    [Test]
    public async Task A_cluster_keeps_its_promises()
    {
        var script = Environment.GetEnvironmentVariable("NASGATE_LIFE_STEPS")?.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries);
        var seed = FromEnvironment("NASGATE_LIFE_SEED") ?? (script is null ? RandomNumberGenerator.GetInt32(1_000_000) : 0);
        var birth = new Birth(HasWitness: seed % 2 == 1, seed % 3 == 2 ? await ReleasedProgram.BuildAsync(OlderCommit) : null);
        var life = new ClusterLife(seed) { IsScripted = script is not null };
        await LifeFixture.LiveAsync(life, birth, script ?? Draw(life, TimeSpan.FromMinutes(FromEnvironment("NASGATE_LIFE_MINUTES") ?? MinutesFirst)));
    }

    private static IEnumerable<string> Draw(ClusterLife life, TimeSpan duration)
    {
        while (life.Age < duration) yield return life.Draw();
    }

    private static int? FromEnvironment(string name) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), CultureInfo.InvariantCulture, out var value) ? value : null;
}
