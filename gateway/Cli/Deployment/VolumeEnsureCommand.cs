using System.CommandLine;
using Gateway.Administration.Api.Client;
using Gateway.Administration.Api.Resources;
using Gateway.Administration.Operations.Volumes;
using Gateway.Cli.Calls;
using Gateway.Cluster.Reports;
using Gateway.Network.Sockets;
using Gateway.Replication.Trays;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>The command <c>volume ensure</c>, which a deployment runs after every change. It only adds, and may be repeated.</summary>
internal sealed class VolumeEnsureCommand(Verbs verbs)
{
    private const int Voters = 3;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AttemptMax = TimeSpan.FromSeconds(30);

    private readonly Argument<string[]> _volumes = new("NAME")
    {
        Description = "a volume; with NAME=PROTECTION it is spread, which cannot be undone",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<string> _nodes =
        Verbs.Option<string>("--nodes", "registered nodes that the spread volumes shall use", "NAME,…");
    private readonly Option<bool> _yes = Verbs.Option<bool>("--yes", "confirm the protections");
    private readonly Option<string> _gateway =
        Verbs.Option<string>("--gateway", "call this HTTPS port with the cluster's secret", "HOST:PORT");

    public Command Ensure() => verbs.Change(
        "ensure", "Create volumes and add nodes to them unless that is done; waits for gateways and nodes",
        [_volumes, _nodes, _gateway, _yes], EnsureAsync, _ => "All volumes are served.");

    private static (string Name, string? Protection) Read(string text)
    {
        var parts = text.Split('=', 2);
        if (VolumeName.Problem(parts[0]) is { } problem) throw new SettingException(problem);
        return parts.Length == 1 ? (text, null)
            : Protection.TryParse(parts[1], out var protection) ? (parts[0], protection.ToString())
            : throw new SettingException($"{text}: a protection is {Protection.Syntax}");
    }

    private async Task EnsureAsync(Invocation run)
    {
        var volumes = run.Get(_volumes).Select(Read).ToList();
        if (!run.Get(_yes) && volumes.Exists(volume => volume.Protection is not null))
            throw new SettingException("a protection spreads its volume, which cannot be undone: confirm it with --yes");

        using var api = run.Get(_gateway) is not { } text ? run.Access.Open(run.Parse)
            : HostPort.TryParse(text, out var gateway) ? run.Access.OpenWithSecret(run.Parse, gateway)
            : throw new SettingException($"--gateway: '{text}' is not HOST:PORT");
        var nodes = run.Get(_nodes)?.Split(',') ?? [];
        foreach (var (name, protection) in volumes)
        {
            for (var told = ""; await TryAsync(stop => EnsureAsync(api, name, protection, nodes, stop), run.Stop) is { } why; told = why)
            {
                if (why != told) await Console.Error.WriteLineAsync($"nasgate: waiting for volume {name}: {why}");
                await Task.Delay(Pause, run.Stop);
            }
        }
    }

    // Returns why the attempt must be repeated, or null.
    private static async Task<string?> TryAsync(Func<CancellationToken, Task<string?>> attempt, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(AttemptMax);
        try
        {
            return await attempt(limit.Token);
        }
        catch (Exception error) when (error is StartException or IOException or OperationException { Code: not ErrorCode.Invalid })
        {
            return error.Message;
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return "the gateway does not respond";
        }
    }

    private static async Task<string?> EnsureAsync(ApiClient api, string name, string? protection, string[] nodes, CancellationToken stop)
    {
        var volume = (await api.AskAsync<List<VolumeReport>>($"GET volumes", null, stop)).Find(volume => volume.Name == name);
        if (volume is null) await api.SendAsync($"POST volumes", new NewVolume(name), stop);
        if (volume is not { Role: "owner", State: "serving" })
            return volume is { Waits.Length: > 0 } ? volume.Waits : "no gateway serves it yet";
        if (protection is null) return null;

        var route = (FormattableString)$"POST volumes/{name}/layout";
        foreach (var node in nodes.Except(volume.Nodes.Select(node => node.Id)))
            await api.SendAsync(route, new LayoutChange { Spreads = true, Joins = node }, stop);

        int? voters = nodes.Length >= Voters && (volume.Layout?.Voters ?? volume.Nodes.Count) < Voters ? Voters : null;
        if (volume.Layout?.Protection != protection || voters is not null)
            await api.SendAsync(route, new LayoutChange { Spreads = true, Protection = protection, Voters = voters }, stop);
        return null;
    }
}
