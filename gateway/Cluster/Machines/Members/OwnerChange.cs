namespace Gateway.Cluster.Machines.Members;

/// <summary>
/// While a volume changes its owner, and until the new one has heard from all nodes, nothing can be promised for it. That also happens
/// unasked, as when a volume returns to its gateway after a maintenance.
/// </summary>
internal static class OwnerChange
{
    private static readonly TimeSpan DurationMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>Surveys again while the check refuses during such a change, for as long as one may take.</summary>
    /// <exception cref="OperationException">From the last check.</exception>
    public static async Task<T> WaitOutAsync<T>(
        Func<Task<MachineSurvey>> ask, Func<MachineSurvey, T> check, TimeProvider time, CancellationToken cancellation)
    {
        var wait = new BoundedWait(DurationMax, Pause, time);
        while (true)
        {
            var survey = await ask();
            try
            {
                return check(survey);
            }
            catch (OperationException) when (IsUnderWay(survey, time.GetUtcNow()))
            {
                if (!await wait.TryPauseAsync(cancellation)) throw;
            }
        }
    }

    private static bool IsUnderWay(MachineSurvey survey, DateTimeOffset now) =>
        survey.Unreported is not null || survey.Reports.Any(report => now - report.LastTakeover?.ServedAt < DurationMax);
}
