using Gateway.Assertions;

namespace Gateway.Lab.Life;

/// <summary>Runs a life, and tells its story when it fails.</summary>
internal static class LifeFixture
{
    /// <summary>Takes the steps that are named, in this order.</summary>
    public static Task FollowAsync(string steps, Birth? birth = null) =>
        LiveAsync(new ClusterLife(seed: 1) { IsScripted = true }, birth ?? new Birth(), steps.Split(' '));

    /// <param name="life">Is disposed.</param>
    /// <param name="birth">Its first machines.</param>
    /// <param name="steps">The names of the steps. Each is asked for when the one before it has ended.</param>
    public static async Task LiveAsync(ClusterLife life, Birth birth, IEnumerable<string> steps)
    {
        using (life)
        {
            try
            {
                await life.BeginAsync(birth);
                foreach (var step in steps)
                {
                    HangLimitAttribute.NoteProgress();
                    await life.TakeAsync(step);
                }

                await life.EndAsync();
                life.Tell($"measured: {life.Office.Acknowledged} changes acknowledged");
            }
            catch (Exception finding) when (finding is FindingException or InvalidOperationException or IOException)
            {
                life.Tell(finding.Message);
                Assert.Fail($"{life.Story}\n{await life.DescribeAsync()}");
            }
        }
    }
}
