namespace Gateway.Cluster.Machines.Etcd;

/// <summary>While the leader of etcd changes, healthy members know no leader and reads fail. That looks like lost voters.</summary>
internal static class Election
{
    /// <summary>Three of etcd's election timeouts. A member that does not respond uses it up at the first attempt.</summary>
    private static readonly TimeSpan DurationMax = TimeSpan.FromSeconds(1.5);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Asks again while a voter seems to be lost, for as long as an election may take. Returns the last answer.</summary>
    public static async Task<T> WaitOutAsync<T>(
        Func<Task<T>> ask, Func<T, EtcdReport> reportOf, TimeProvider time, CancellationToken cancellation)
    {
        var wait = new BoundedWait(DurationMax, Pause, time);
        while (true)
        {
            var answer = await ask();
            if (HasAllVoters(reportOf(answer)) || !await wait.TryPauseAsync(cancellation)) return answer;
        }
    }

    private static bool HasAllVoters(EtcdReport report) =>
        report.HasQuorum && report.Places.All(place => place.IsHealthy || place.Role != EtcdRole.Voter);
}
