using Gateway.Admin;
using Gateway.Operations;
using Gateway.Settings;

namespace Gateway.Cli.Calls;

/// <summary>Verifies or heals through the API, which takes one volume at a time.</summary>
internal static class RemoteUpkeep
{
    public static async Task<VerifyReport> VerifyAsync(SavedLogin login, string? path, CancellationToken stop)
    {
        var reports = await AskAsync<VerifyReport>(login, path, (volume, inner) => $"POST volumes/{volume}/verify?path={inner}", stop);
        return reports is [var only] ? only : VerifyReport.Sum(reports);
    }

    public static async Task<HealReport> HealAsync(SavedLogin login, string? path, bool now, CancellationToken stop) => HealReport.Sum(
        await AskAsync<HealReport>(login, path, (volume, inner) => $"POST volumes/{volume}/heal?path={inner}&now={now}", stop));

    private static async Task<List<T>> AskAsync<T>(
        SavedLogin login, string? path, Func<string, string?, FormattableString> operation, CancellationToken stop)
    {
        using var api = login.Open();
        var volumes = (await api.AskAsync<List<VolumeReport>>($"GET volumes", null, stop)).ConvertAll(volume => volume.Name);
        if (path is not null)
        {
            volumes = [VolumePath.VolumeOf(path, volumes.Contains) ?? GatewayOptions.FirstVolume];
            path = "/" + string.Join('/', VolumePath.Of(path, volumes[0]).Select(System.Text.Encoding.UTF8.GetString));
        }

        var reports = new List<T>();
        foreach (var volume in volumes) reports.Add(await api.AskAsync<T>(operation(volume, path), null, stop));
        return reports;
    }
}
