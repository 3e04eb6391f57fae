using System.CommandLine;
using System.CommandLine.Help;
using Gateway.Cli.Accounts;
using Gateway.Cli.Backups;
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
        var (root, groups) = (new RootCommand("Nasgate: a shared drive that survives a dead machine"), Groups(environment));
        foreach (var command in groups.SelectMany(group => group.Commands)) root.Add(command);
        var help = root.Options.OfType<HelpOption>().Single();
        help.Action = new Help(groups);

        // It is also the path of a directory.
        help.Aliases.Remove("/h");
        return root;
    }

    public static IReadOnlyList<CommandGroup> Groups(Func<string, string?> environment)
    {
        var common = new CommonSettings();
        var verbs = new Verbs(common, environment);
        var (serving, status) = (new ServingCommands(common, environment), new StatusCommands(verbs));
        var (sharing, clients) = (new SharingCommands(verbs), new ClientCommands(verbs));
        return
        [
            new("For an office",
                serving.Up(), status.Status(), ConsoleCommand.Link(verbs), new UserCommands(verbs).User(), new GroupCommands(verbs).Group(),
                sharing.Share(), new PermissionCommands(verbs).Permission(), new RestoreCommand(verbs).Restore(),
                new InviteCommand(verbs).Invite(), serving.Join(), new MachineCommands(verbs).Machine()),
            new("Files",
                new FileCommands(verbs).File(), new DeletedCommand(verbs).Deleted(), new SnapshotCommands(verbs).Snapshot(),
                new HistoryCommands(verbs).History(), new BackupCommands(verbs).Backup(new BackupReaders(common, environment).All),
                new QuotaCommands(verbs).Quota(), new HomeCommands(verbs).Homes(), sharing.Export(), new ImportCommand(verbs).Import()),
            new("Monitoring",
                serving.Check(verbs), EventCommands.Alert(verbs), EventCommands.Event(verbs), new AuditCommand(verbs).Audit(),
                new JobCommands(verbs).Job(), TopCommand.Top(verbs), clients.Clients(), clients.Opens(), clients.Locks(), status.Verify(),
                status.Heal()),
            new("Cluster",
                new SettingCommands(verbs).Setting(), new AddressCommands(verbs).Address(), new DiskCommands(verbs).Disk(),
                new VolumeCommands(verbs, common, environment).Volume(), new DrillCommands(verbs).Drill(),
                new RecoverCommand(common, environment).Recover(), new ExtractCommand(common).Extract()),
            new("Logins",
                new LoginCommand(common, environment).Login(), LogoutCommand.Logout(common, environment),
                new AccountCommands(verbs, environment).Account(), new TokenCommands(verbs).Token(), new DomainCommands(verbs).Domain(),
                ConsoleCommand.Certificate(verbs)),
            new("Advanced",
                serving.Serve(), new NodeCommands(verbs).Under(new NodeCommand(common, environment).Node()), EventCommands.Gateways(verbs),
                new ClusterCommands(common, environment).Cluster(), new ClaimCommands(verbs).Claim(),
                new CsiCommands(common, environment).Csi()),
        ];
    }
}

internal sealed record CommandGroup(string Title, params IReadOnlyList<Command> Commands);
