using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Cluster.Records;
using Gateway.Replication.Links.Tls;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>The commands under <c>cluster</c> that create certificates for the links between gateways and nodes.</summary>
internal sealed class CertificateCommands(CommonSettings common, Func<string, string?> environment)
{
    private const int DaysDefault = 365;
    private const int DaysMax = 3650;

    private readonly Option<string> _out = new("--out")
    {
        Description = "directory for the certificates and the authority's key",
        HelpName = "DIR",
        Required = true,
    };

    private readonly Option<string?> _nodes = new("--nodes") { Description = "ids of nodes", HelpName = "n1,n2,…" };
    private readonly Option<string?> _gateways = new("--gateways") { Description = "ids of gateways", HelpName = "gw1,gw2,…" };
    private readonly Option<bool> _json = common.Json;
    private readonly Option<string> _data = Verbs.Option<string>("--data", "use the secret of the gateway with this data directory", "DIR");
    private readonly Option<int> _days = ValueOptions.Whole("--days", "days until certificates expire", TimeSpan.FromDays(1), DaysDefault);

    public Command Init()
    {
        var command = new Command("init", "Create a certificate authority, and certificates for nodes and gateways");
        foreach (var option in (Option[])[_out, _nodes, _gateways, _days, _json, _data, common.SecretFile.Option, common.Config])
            command.Options.Add(option);
        command.SetAction(parse =>
        {
            var sources = parse.GetValue(_data) is null
                ? common.OpenSources(parse, environment)
                : SettingSources.Open(parse.GetValue(common.Config), environment);
            var secret = common.SecretFile.IsSet(parse, sources) ? Path.GetFullPath(common.SecretFile.Read(parse, sources))
                : parse.GetValue(_data) is { } data ? GatewayPlace.FindSecretFile(common, parse, sources, Path.GetFullPath(data))
                : null;
            var holders = ReadHolders(parse);
            if (holders.Nodes.Count == 0 || holders.Gateways.Count == 0)
                throw new SettingException("--nodes and --gateways are required: the ids they are started with");

            var directory = DirectoryOf(parse);
            var notes = Open(directory).Make(secret, holders, LifeOf(parse));
            Print(parse, notes, secret ?? Path.Combine(directory, CertificateDirectory.SecretFile));
            if (parse.GetValue(_json)) return;

            Console.Out.WriteLine(
                $"keep {Path.Combine(directory, CertificateDirectory.AuthorityKeyFile)} where no machine of the cluster can read it");
        });
        return command;
    }

    public Command Renew()
    {
        var command = new Command("renew", "Renew all certificates, or issue them for the given nodes and gateways");
        foreach (var option in (Option[])[_out, _nodes, _gateways, _days, _json, common.UnusedData]) command.Options.Add(option);
        command.SetAction(parse => Print(parse, Open(DirectoryOf(parse)).Renew(ReadHolders(parse), LifeOf(parse)), null));
        return command;
    }

    public Command Authority()
    {
        var file = CertificateDirectory.AuthoritiesFile;
        return new Command("authority", "Replace the certificate authority")
        {
            AuthorityCommand(
                "renew", "Create a new authority; both the old and the new one are trusted", directory => directory.FollowAuthority(),
                $"{file} now includes the new authority: copy it to all machines,",
                "then run nasgate cluster renew, then nasgate cluster authority retire"),
            AuthorityCommand(
                "retire", "Trust only the newest authority, once it has issued all certificates",
                directory => directory.RetireAuthorities(), $"{file} now has only the newest authority: copy it to all machines"),
        };
    }

    private Command AuthorityCommand(string name, string description, Action<CertificateDirectory> change, params string[] lines)
    {
        var command = new Command(name, description) { _out, _json, common.UnusedData };
        command.SetAction(parse =>
        {
            change(Open(DirectoryOf(parse)));
            var file = Path.Combine(DirectoryOf(parse), CertificateDirectory.AuthoritiesFile);
            Output.Write(parse.GetValue(_json), new { Done = true, File = file }, lines);
        });
        return command;
    }

    private static CertificateDirectory Open(string directory) => new(directory, TimeProvider.System);

    private void Print(ParseResult parse, IReadOnlyList<CertificateNote> notes, string? secret)
    {
        if (parse.GetValue(_json))
        {
            Output.WriteJson(notes);
            return;
        }

        foreach (var note in notes)
        {
            var others = note.Role == LinkRole.Gateway && secret is not null ? $" {secret}" : "";
            Console.Out.WriteLine(
                $"{note.Role} {note.Name} until {note.Expires:u}: "
                + $"{note.CertificateFile} {note.KeyFile} {CertificateDirectory.AuthoritiesFile}{others}");
        }
    }

    private string DirectoryOf(ParseResult parse) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(parse.GetRequiredValue(_out)));

    private TimeSpan LifeOf(ParseResult parse) => parse.GetValue(_days) is >= 1 and <= DaysMax and var days
        ? TimeSpan.FromDays(days)
        : throw new SettingException($"--days: {parse.GetValue(_days)} is not between 1 and {DaysMax}");

    private CertificateHolders ReadHolders(ParseResult parse) => new(
        ReadNames("--nodes", parse.GetValue(_nodes)), ReadNames("--gateways", parse.GetValue(_gateways)));

    // Accepts the list in the form that `serve` takes, which has addresses too, and ignores them.
    private static List<string> ReadNames(string option, string? text)
    {
        var names = new List<string>();
        foreach (var part in text?.Split(',', StringSplitOptions.TrimEntries) ?? [])
        {
            var name = part.Split('=')[0];
            if (!SettingParsers.NodeId(name, out _) || names.Contains(name))
                throw new SettingException($"{option}: '{part}' is repeated, or is not a name of letters, digits, '.', '_' and '-'");
            names.Add(name);
        }

        return names;
    }
}
