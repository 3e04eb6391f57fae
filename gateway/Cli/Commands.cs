using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Settings;

namespace Gateway.Cli;

/// <summary>All commands, in the order of the help.</summary>
internal static class Commands
{
    public static RootCommand Root(Func<string, string?> environment)
    {
        var common = new CommonSettings();
        var verbs = new Verbs(common, environment);
        var (serving, asking) = (new ServingCommands(common, environment), new AskingCommands(common, verbs.Access));
        var (login, sharing, clients) = (new LoginCommands(verbs, environment), new SharingCommands(verbs), new ClientCommands(verbs));
        return new RootCommand("Nasgate: a shared drive that survives a dead machine")
        {
            serving.Up(), new NodeCommands(verbs).Under(new NodeCommand(common, environment).Node()), serving.Serve(), serving.Check(verbs),
            login.Link(), login.Login(), login.Logout(),
            asking.Status(), TopCommand.Top(verbs), clients.Clients(), clients.Opens(), clients.Locks(),
            EventCommands.Alert(verbs), EventCommands.Event(verbs), new AuditCommand(verbs).Audit(), asking.Verify(), asking.Heal(),
            new UserCommands(verbs).User(), GroupCommands.Group(verbs), TokenCommands.Token(verbs),
            sharing.Share(), sharing.Export(), new QuotaCommands(verbs).Quota(), new FileCommands(verbs).File(),
            new HistoryCommands(verbs).Under(asking.History()), new RestoreCommand(verbs).Restore(), new SnapshotCommands(verbs).Snapshot(),
            new DeletedCommand(verbs).Deleted(), new VolumeCommands(verbs, common, environment).Volume(asking),
            EventCommands.Gateways(verbs),
            new ClusterCommands(common, environment).Cluster(), new DrillCommands(verbs).Drill(), new SettingCommands(verbs).Setting(),
        };
    }
}
