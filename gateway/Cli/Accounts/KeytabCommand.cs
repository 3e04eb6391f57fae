using System.CommandLine;
using Gateway.Administration.Operations.Accounts;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Settings;

namespace Gateway.Cli.Accounts;

/// <summary><c>domain keytab import</c>.</summary>
internal sealed class KeytabCommand(Verbs verbs)
{
    private readonly Argument<string> _file = Verbs.Argument("FILE", "the keytab, or - for standard input");
    private readonly Option<string[]> _servers = DomainJoinCommands.ServerOption();

    private readonly Option<string[]> _names =
        Verbs.Option<string[]>("--name", "a host name that clients use, instead of those in the keytab; can be repeated", "NAME");

    private readonly Option<bool> _plain =
        Verbs.Option<bool>("--plain", "the realm is not Active Directory: its principals are the cluster's own users");

    public Command Keytab() => new("keytab", "Use an account that somebody else has created")
    {
        verbs.Make("import", "Accept tickets with the keys of a keytab", [_file, _names, _servers, _plain, verbs.Json], ImportAsync),
    };

    private static string Read(string path, StandardInput input)
    {
        try
        {
            using var file = path == "-" ? null : File.OpenRead(path);
            var bytes = new byte[Protocol.Kerberos.Keytab.BytesMax + 1];
            var count = file?.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false) ?? input.ReadAtMost(bytes);
            return count < bytes.Length
                ? Convert.ToBase64String(bytes, 0, count)
                : throw new SettingException($"{path} is too large for the keytab of one account");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new SettingException($"cannot read the keytab: {error.Message}");
        }
    }

    private async Task ImportAsync(Invocation run)
    {
        var keytab = new NewKeytab(Read(run.Get(_file), run.Input), run.Get(_names), run.Get(_servers), run.Get(_plain));
        var domain = await run.AskAsync<DomainReport>($"PUT domain/keytab", keytab);
        DomainCommands.Report(run, domain, DomainText.OfJoin(domain, run.FormatCommand));
    }
}
