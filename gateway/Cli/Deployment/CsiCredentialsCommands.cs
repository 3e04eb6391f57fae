using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Cluster.Records;
using Gateway.Kubernetes.Csi;
using Gateway.Replication.Links;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>The commands that issue and revoke the credentials of the CSI controller.</summary>
internal sealed class CsiCredentialsCommands(CommonSettings common, Func<string, string?> environment)
{
    private readonly Argument<string> _file = Verbs.Argument("FILE", "where to write them; only its owner can read it");

    public Command Credentials()
    {
        var command = new Command("credentials", "Derive the controller's credentials, which allow only claims, from the cluster's secret")
        {
            _file, common.SecretFile.Option, common.UnusedData, common.Config, common.Json,
        };
        command.SetAction(parse =>
        {
            var secret = common.SecretFile.Read(parse, common.OpenSources(parse, environment));
            if (!File.Exists(secret)) throw new StartException($"the secret file {secret} does not exist; specify it with --secret-file");

            var file = parse.GetRequiredValue(_file);
            DriverCredentials.Issue(ClusterSecret.FromKey(SharedSecret.LoadOrCreate(secret)), TimeProvider.System).Write(file);
            Output.Write(parse.GetValue(common.Json), new { Done = true }, [$"wrote the credentials to {file}"]);
        });
        return command;
    }

    public Command Revoke() => new Verbs(common, environment).Change(
        "invalidate", "Revoke all credentials that were written until now", [], run => run.SendAsync($"DELETE csi-tokens"),
        _ => "revoked the credentials; restart the controller's pod to give it new ones");
}
