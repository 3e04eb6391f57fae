using System.Net;
using System.Net.Sockets;
using Gateway.Administration.Api.Files;
using Gateway.Cluster.Drills;
using Gateway.Cluster.Reports;
using Gateway.Identity.Users;
using Gateway.Network.Sockets;

namespace Gateway.Administration.Api.Resources;

/// <summary>Verify, heal and drills. The response is sent when the work is complete.</summary>
internal static class UpkeepRoutes
{
    public static IEnumerable<Route> All =>
    [
        new Route(
            "POST volumes/{volume}/verify?path", Role.Operator, "verify", "Compare all copies. Without a path, recount the quotas too")
            .AtOwner().Answers(VerifyAsync).FailsWith409(),
        new Route("POST volumes/{volume}/heal?path&now", Role.Operator, "heal", "List what nodes are missing. With now, copy it first")
            .AtOwner().Answers(HealAsync).FailsWith409(),
        new Route("POST volumes/{volume}/drill", Role.Operator, "drill failover", "Fail over while a client writes, and measure its wait")
            .AtOwner().Answers<Drill, DrillReport>(DrillAsync).FailsWith409(),
    ];

    // The report of a file has its size and a digest of its content.
    private static async Task<string?> FindPathAsync(ApiCall call)
    {
        if (call["path"].Length == 0) return null;

        var volume = VolumeRoutes.Find(call).Name;
        if (call.Identity.Role < Role.Administrator) await FileVisit.Of(call).RequireReadableAsync(call["path"]);
        return $"/{volume}/{call["path"]}";
    }

    private static async Task<VerifyReport> VerifyAsync(ApiCall call)
    {
        var (volume, path) = (VolumeRoutes.Find(call).Name, await FindPathAsync(call));
        var report = await call.Operations.Verify.RunAsync(volume, path, call.JobTag, call.Aborted);
        return new PathMask(call).Apply(report ?? throw NothingAt(call));
    }

    private static async Task<HealReport> HealAsync(ApiCall call)
    {
        var (volume, now, mask) = (VolumeRoutes.Find(call).Name, call.Read("now", false), new PathMask(call));
        var report = await call.Operations.Heal.RunAsync(volume, await FindPathAsync(call), now, call.Aborted) ?? throw NothingAt(call);
        var top = $"/{volume}";
        var files = report.Files.Select(file => file with { Path = top + mask.Apply(volume, file.Path[top.Length..]) });
        return report with { Files = [.. files] };
    }

    private static ApiException NothingAt(ApiCall call) => new(404, $"'{call["path"]}' does not exist");

    private static async Task<DrillReport> DrillAsync(ApiCall call, Drill drill)
    {
        var volume = VolumeRoutes.Find(call);
        var others = call.Gateway.Gateways.Others.Where(other => other.GoneSince is null).Select(other => other.Record.Address);
        var servers = await Task.WhenAll(others.Prepend(volume.Address ?? "").Select(ResolveAsync));
        var result = await FailoverDrill.RunAsync(servers, volume.Name, ChangeOwnerAsync, call.Gateway.Time, call.Aborted);
        return new DrillReport(Math.Round(result.LongestGap.TotalMilliseconds), result.Acknowledged, result.ContentIsRight);

        Task ChangeOwnerAsync() => drill.To.Length == 0
            ? call.Operations.Volumes.AbandonAsync(volume.Name, call.Aborted)
            : call.Operations.Volumes.MoveAsync(volume.Name, drill.To, call.Aborted);
    }

    private static async Task<IPEndPoint> ResolveAsync(string address)
    {
        if (!HostPort.TryParse(address, out var place)) throw new ApiException(503, "no gateway serves the volume now");

        try
        {
            return new IPEndPoint((await Dns.GetHostAddressesAsync(place.Host))[0], place.Port);
        }
        catch (SocketException error)
        {
            throw new ApiException(409, $"{place.Host}: {error.Message}");
        }
    }
}

/// <param name="To">The gateway that gets the volume by a planned move. If empty, the owner loses it as in a crash.</param>
internal sealed record Drill(string To = "");

/// <param name="LongestGapMilliseconds">The longest time that the test client waited.</param>
/// <param name="Acknowledged">The number of writes that were acknowledged.</param>
/// <param name="ContentIsRight">Every acknowledged write was read back.</param>
internal sealed record DrillReport(double LongestGapMilliseconds, ulong Acknowledged, bool ContentIsRight);
