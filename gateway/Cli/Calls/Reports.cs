using System.Text;
using Gateway.Administration.Api.Resources;
using Gateway.Administration.Api.Transport;
using Gateway.Administration.Operations;
using Gateway.Cluster.Reports;
using Gateway.Settings;

namespace Gateway.Cli.Calls;

/// <summary>Gets the reports of <c>status</c>, <c>verify</c> and <c>heal</c> from the API.</summary>
internal static class Reports
{
    /// <summary>The volumes as their owners see them after a login, and otherwise as the local gateway does.</summary>
    public static async Task<StatusReport> GetStatusAsync(Invocation run)
    {
        var status = await run.AskAsync<StatusReport>($"GET status");
        return run.IsLocal ? status : status with { Volumes = await run.AskAsync<List<VolumeReport>>($"GET volumes") };
    }

    /// <summary>The same with the machines, if the cluster has any, and the reports of all gateways.</summary>
    public static async Task<(StatusReport Own, Gathered<GatewayReport> All)> GetWholeStatusAsync(Invocation run)
    {
        var status = await GetStatusAsync(run);

        // Both wait for a gateway that hangs.
        var all = run.AskAsync<Gathered<GatewayReport>>($"GET gateways");
        var machines = status.Machine is null ? null : (await run.AskAsync<StatusReport>($"GET status?machines=true")).Machines;
        return (status with { Machines = machines }, await all);
    }

    public static async Task<bool> IsRehearsalAsync(Invocation run) =>
        (await run.AskAsync<StatusReport>($"GET status")).RestoredSite is { IsRehearsal: true };

    /// <summary>The owners' views of the volumes that the status shows as a standby.</summary>
    public static async Task<IReadOnlyList<VolumeReport>> GetOwnedAsync(Invocation run, StatusReport status)
    {
        if (status.Volumes.All(volume => volume.Role == "owner")) return [];

        return (await run.AskAsync<List<VolumeReport>>($"GET volumes")).FindAll(volume => volume.Role == "owner");
    }

    /// <summary>All volumes, each with the view of its owner if that is another gateway and has answered.</summary>
    public static async Task<IReadOnlyList<VolumeViews>> ListVolumesAsync(Invocation run)
    {
        var status = await GetStatusAsync(run);
        var owned = await GetOwnedAsync(run, status);
        return [.. status.Volumes.Select(own => new VolumeViews(own, owned.FirstOrDefault(one => one.Name == own.Name)))];
    }

    public static async Task<VerifyReport> VerifyAsync(Invocation run, string? path)
    {
        var reports = await AskEachAsync(run, path, (volume, inner) =>
            new JobWait(run, volume).AskAsync($"POST volumes/{volume}/verify?path={inner}", null, job => job.Verify));
        return reports is [var only] ? only : VerifyReport.Sum(reports);
    }

    public static async Task<HealReport> HealAsync(Invocation run, string? path, bool now) => HealReport.Sum(
        await AskEachAsync(run, path, (volume, inner) => run.AskAsync<HealReport>($"POST volumes/{volume}/heal?path={inner}&now={now}")));

    // The API takes one volume at a time.
    private static async Task<List<T>> AskEachAsync<T>(Invocation run, string? path, Func<string, string?, Task<T>> ask)
    {
        var status = await GetStatusAsync(run);
        var all = status.Volumes.Select(volume => volume.Name).ToList();
        if (path is not null)
        {
            var volume = VolumePath.VolumeOf(path, all.Contains) ?? GatewayOptions.FirstVolume;
            var inner = "/" + string.Join('/', VolumePath.Of(path, volume).Select(Encoding.UTF8.GetString));
            try
            {
                return [await ask(volume, inner)];
            }
            catch (OperationException error) when (error.Code == ErrorCode.NotFound && run.IsLocal)
            {
                // The released exit code for a wrong path on the gateway's machine is 2.
                throw new SettingException(error.Message, error.Code);
            }
        }

        // A job that runs on every gateway's machine must not read each volume several times.
        var owned = status.Volumes.Where(volume => volume.Role == "owner").Select(volume => volume.Name).ToList();
        var asked = run.IsLocal && status.Pod is null && owned.Count > 0 ? owned : all;
        if (asked.Count < all.Count && !run.IsJson)
            await Console.Error.WriteLineAsync($"nasgate: left out, as other gateways own them: {string.Join(", ", all.Except(asked))}");

        var reports = new List<T>();
        foreach (var volume in asked) reports.Add(await ask(volume, null));
        return reports;
    }
}
