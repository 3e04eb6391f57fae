using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Cli.Printing;
using Gateway.Cluster.Extraction;
using Gateway.Settings;

namespace Gateway.Cli.Files;

/// <summary>The command <c>extract</c>. It needs no gateway, control plane or secret.</summary>
internal sealed class ExtractCommand(CommonSettings common)
{
    private readonly Argument<string> _node = Verbs.Argument("NODE-DIR", "the data directory of a stopped node; it is only read");
    private readonly Argument<string> _target = Verbs.Argument("TARGET", "a new or empty directory for the files");
    private readonly Option<string?> _path = Verbs.Option<string?>("--path", "copy only this directory or file of the volume", "PATH");

    private readonly Option<string[]> _with =
        Verbs.Option<string[]>("--with", "another stopped node's directory, for content that the first lacks; repeatable", "DIR");
    private readonly Option<string?> _volume =
        Verbs.Option<string?>("--volume", "the volume's id or its first characters, if the node has several volumes", "ID");

    public Command Extract()
    {
        var command = new Command("extract", "Copy the files out of one node's directory, without a running cluster")
        {
            _node, _target, _with, _volume, _path, common.Json, common.UnusedData,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parse, CancellationToken stop)
    {
        var (node, target) = (parse.GetRequiredValue(_node), parse.GetRequiredValue(_target));
        if (node.Length == 0 || target.Length == 0) throw new SettingException("NODE-DIR and TARGET must not be empty");

        var others = parse.GetValue(_with) ?? [];
        if (others.Contains("")) throw new SettingException("--with must not be empty");

        var extractor = new Extractor(node, target, parse.GetValue(_volume), parse.GetValue(_path)) { Others = others };

        // On another thread, because signals are handled only once the command waits.
        var report = await Task.Run(() => extractor.RunAsync(stop), stop);
        Output.Write(parse.GetValue(common.Json), report, ExtractText.Lines(report));
        return report.Complete ? ExitCode.Success : ExitCode.Failure;
    }
}
