using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Cluster.Backups;
using Gateway.Cluster.Records;
using Gateway.Cluster.Recovery;
using Gateway.Replication;
using Gateway.Replication.Control;
using Gateway.Replication.Disks;
using Gateway.Replication.Links;
using Gateway.Replication.Links.Tls;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>The command <c>recover</c>. It runs while no gateway does, so it works on directories, nodes and the control plane.</summary>
internal sealed class RecoverCommand(CommonSettings common, Func<string, string?> environment)
{
    private readonly RecoveryOptions _options = new();
    private readonly RecoveryPlace _place = new(common);

    public Command Recover()
    {
        var command = new Command("recover", "Bring volumes back after the control plane, most nodes or the secret were lost");
        foreach (var option in _options.Options.Concat(_place.Options).Append(common.Json)) command.Add(option);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parse, CancellationToken stop)
    {
        var sources = common.OpenSources(parse, environment);
        var (request, data) = (_options.Read(parse, sources), _place.Files.FindData(parse, sources));
        var dialog = new RecoveryDialog(
            new StandardInput(stop), parse.GetValue(common.Json), parse.GetValue(_options.DryRun), parse.GetValue(_options.Yes));
        dialog.Begin(data);
        using var disks = new FoundDisks(data);
        disks.Link(parse.GetValue(_options.Disks)?.Split(',', StringSplitOptions.RemoveEmptyEntries) ?? []);
        var secretFile = _place.Files.FindSecretFile(parse, sources, data);
        try
        {
            if (LostSecret.FindNodeData(data) is not null) return AssignNode(data, request, secretFile, dialog);

            var secret = RecoveryFiles.ReadSecret(secretFile, request.NewSecret);
            await using var tls = _place.OpenTls(parse, sources, secret);
            await using var run = _place.Open(parse, sources, data, request, tls is null ? new LinkTrust(secret) : new LinkTrust(tls));
            var report = await run.PlanAsync(request, secret, stop);
            if (run.Plan is { } plan) report = await new BackupComparison(plan, secret, BootTimeProvider.Instance).AddToAsync(report, stop);
            if (dialog.Confirm(report)) report = report with { SetAside = await run.ApplyAsync(CreateCluster(secretFile), stop) };
            if (!parse.GetValue(_options.DryRun)) disks.Keep();
            dialog.Finish(report);
            return report.IsComplete() ? ExitCode.Success : ExitCode.Failure;
        }
        catch (Exception error) when (error is ControlPlaneException or DiskException or InvalidDataException or CertificateException)
        {
            throw new StartException(error.Message, error);
        }
    }

    private static Guid CreateCluster(string secretFile) => ClusterSecret.FromKey(SharedSecret.LoadOrCreate(secretFile)).Cluster;

    // The directory of a separate node has nothing to recover but the cluster that it belongs to.
    private static int AssignNode(string data, RecoveryRequest request, string secretFile, RecoveryDialog dialog)
    {
        if (!request.NewSecret || request.From.Count > 0)
            throw new SettingException($"{data} is the directory of a node: start the node, and run this with the settings of a gateway");

        using var node = NodeSurvey.Lock(data);
        var cluster = RecoveryFiles.ReadSecret(secretFile, mayBeNew: true).Cluster;
        var changes = node.Clusters.Any(other => other != cluster);
        if (changes && dialog.ConfirmNode(data, secretFile)) node.Assign(CreateCluster(secretFile), renames: false);
        dialog.FinishNode(changes, secretFile);
        return ExitCode.Success;
    }
}
