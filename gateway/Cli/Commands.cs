using System.CommandLine;
using Gateway.Cli.Accounts;
using Gateway.Cli.Calls;
using Gateway.Cli.Deployment;
using Gateway.Cli.Files;
using Gateway.Cli.Monitoring;
using Gateway.Settings;

namespace Gateway.Cli;

/// <summary>All commands, in the order of the help.</summary>
internal static class Commands
{
    public static RootCommand Root(Func<string, string?> environment)
    {
        var common = new CommonSettings();
        var verbs = new Verbs(common, environment);
        var (serving, status) = (new ServingCommands(common, environment), new StatusCommands(verbs));
        var (sharing, clients) = (new SharingCommands(verbs), new ClientCommands(verbs));
        return new RootCommand("Nasgate: a shared drive that survives a dead machine")
        {
            serving.Up(), new InviteCommand(verbs).Invite(), serving.Join(),
            serving.Serve(), new NodeCommands(verbs).Under(new NodeCommand(common, environment).Node()), serving.Check(verbs),
            new VolumeCommands(verbs, common, environment).Volume(), new AddressCommands(verbs).Address(), EventCommands.Gateways(verbs),
            new MachineCommands(verbs).Machine(), new DiskCommands(verbs).Disk(),
            new ClusterCommands(common, environment).Cluster(), new DrillCommands(verbs).Drill(),
            new RecoverCommand(common, environment).Recover(), new CsiCommands(common, environment).Csi(),
            status.Status(), TopCommand.Top(verbs), status.Verify(), status.Heal(), clients.Clients(), clients.Opens(), clients.Locks(),
            EventCommands.Alert(verbs), EventCommands.Event(verbs), new AuditCommand(verbs).Audit(), new SettingCommands(verbs).Setting(),
            ConsoleCommand.Link(verbs), ConsoleCommand.Certificate(verbs),
            new LoginCommand(common, environment).Login(), LogoutCommand.Logout(common, environment),
            new AccountCommands(verbs, environment).Account(),
            new UserCommands(verbs).User(), new GroupCommands(verbs).Group(), new TokenCommands(verbs).Token(),
            new DomainCommands(verbs).Domain(),
            sharing.Share(), new HomeCommands(verbs).Homes(), sharing.Export(), new ImportCommand(verbs).Import(),
            new PermissionCommands(verbs).Permission(), new QuotaCommands(verbs).Quota(), new FileCommands(verbs).File(),
            new HistoryCommands(verbs).History(), new SnapshotCommands(verbs).Snapshot(), new DeletedCommand(verbs).Deleted(),
            new RestoreCommand(verbs).Restore(), new ClaimCommands(verbs).Claim(),
            new ExtractCommand(common).Extract(),
        };
    }
}
