using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Joining;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>The command <c>join</c>: makes this machine a member of a cluster, and starts it.</summary>
internal sealed class JoinCommand(CommonSettings common, UpSettings up, Func<string, string?> environment)
{
    private readonly Argument<string> _host = Verbs.Argument("HOST", "a machine of the cluster, as nasgate invite prints it");
    private readonly Argument<string> _token = Verbs.Argument("TOKEN", "the token from nasgate invite; - reads it from standard input");
    private readonly Option<bool> _noStart = Verbs.Option<bool>("--no-start", "only join; nasgate up starts the machine later");
    private readonly JoinPlace _place = new(up);

    public Command Join()
    {
        var command = new StartingCommand("join", "Join the cluster of another machine, and start this one") { _host, _token };
        foreach (var option in _place.Options) command.Add(option);
        command.Add(_noStart);
        command.Add(common.Json);
        foreach (var option in up.MachineOptions) command.Add(option);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parse, CancellationToken stop)
    {
        var token = ReadToken(parse, stop);
        var isService = SystemdUnit.IsAvailable && !up.HasSettings(parse);
        if (SystemdUnit.IsAvailable && !isService && !parse.GetValue(_noStart))
        {
            throw new SettingException(
                $"the service nasgate would not have these settings: write them into {DebianPackage.ConfigurationFile}, and run join "
                + "without them. To run the machine yourself, add --no-start, and then run nasgate up");
        }

        var sources = SettingSources.Open(isService ? DebianPackage.ConfigurationFile : parse.GetValue(common.Config), environment);
        var options = up.Read(parse, sources);
        var directory = new JoinDirectory(new MachineDirectory(options.Process.DataDirectory), options.Process.SecretFile);
        var member = directory.FindMember(token);
        var own = (member ?? await _place.JoinAsync(parse, sources, parse.GetRequiredValue(_host), token, directory, stop)).Own;
        Output.Write(parse.GetValue(common.Json), new { own.Name, own.Address, own.Witness }, [Describe(own, isNew: member is null)]);
        if (isService) await SystemdUnit.AdoptAsync(options.Process.DataDirectory, stop);
        if (parse.GetValue(_noStart)) return ExitCode.Success;

        if (!isService) throw ProcessImage.Replace(["up", .. up.ArgumentsOf(parse)]);

        await SystemdUnit.StartAsync(stop);
        if (!parse.GetValue(common.Json))
            await Console.Out.WriteLineAsync("The service nasgate runs. See nasgate machine list.", CancellationToken.None);
        return ExitCode.Success;
    }

    private static string Describe(MachineRecord own, bool isNew)
    {
        var place = $"{own.Name} ({own.Address}){(own.Witness ? ", a witness" : "")}";
        return isNew
            ? $"This machine has joined the cluster as {place}."
            : $"This machine is already in the cluster, as {place}. To add another one, run the command there.";
    }

    private JoinToken ReadToken(ParseResult parse, CancellationToken stop)
    {
        if (JoinToken.LooksLikeOne(parse.GetRequiredValue(_host)))
            throw OperationException.Invalid("the address comes first: nasgate join HOST TOKEN");

        var text = parse.GetRequiredValue(_token);
        return JoinToken.Parse(text == "-" ? new StandardInput(stop).ReadLine() ?? "" : text);
    }
}
