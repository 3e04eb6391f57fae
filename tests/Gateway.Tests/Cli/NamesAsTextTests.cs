using System.Diagnostics;
using Gateway.Cli;
using Gateway.Cli.Printing;
using Gateway.Cluster.Reports;
using Gateway.Hosting.Serving;
using Gateway.Network.Sockets;
using Gateway.Telemetry.Audit;
using Spectre.Console;

namespace Gateway.Tests.Cli;

/// <summary>No name moves a cursor, adds a line, or turns a printed command into another.</summary>
public sealed class NamesAsTextTests
{
    private const string Odd = "a\u001b[2J\nnothing\u202e";
    private const string Shown = "a?[2J?nothing?";

    [TestCase("")]
    [TestCase("/Team/plan\u202c")]
    [TestCase("it's\n1 \\n $HOME `id` \"名\" \u0001\u007f\u0085😀")]
    [TestCase("it's * $HOME \\")]
    public async Task A_shell_reads_a_printed_word_as_the_name(string name)
    {
        foreach (var word in new[] { ShellWord.Quote(name), MountCommand.Word(name) })
        {
            using var shell = Process.Start(new ProcessStartInfo("bash", ["-c", PlainText.Of($"printf '<%s>' {word}")]) { RedirectStandardOutput = true })!;
            Assert.That(await shell.StandardOutput.ReadToEndAsync(), Is.EqualTo($"<{name}>"));
        }
    }

    [Test]
    public void Reports_errors_and_mount_commands_have_them_as_text()
    {
        var output = new StringWriter();
        var console = Terminal.Open(isRedirected: true, output);
        VolumeTables.Write(console, new HealReport { OwedSlices = 1, OwedBytes = 1, Nodes = [], Files = [new(Odd, 1, ["n1"])] });
        console.Write(TextTable.Of("name").AddRow(TextTable.Cell(Odd)));
        new Failure(ErrorCode.NotFound, Odd, 1).Write(output, withJson: false);

        Assert.That(output.ToString().Split(Shown), Has.Length.EqualTo(4));
        Assert.That(MountCommand.Nfs(new HostPort("h", 2049), $"/{Odd}", hasPortmap: false).All(PlainText.IsPlain));
    }

    [Test]
    public void The_audit_trail_for_spreadsheets_has_one_line_for_a_record()
    {
        var record = new AuditRecord(1, default, "gw", "SMB", "ann", "", "create", "ok", Path: Odd);
        Assert.That(AuditCsv.Format([record], isPlain: true), Does.Contain(Shown));
    }
}
