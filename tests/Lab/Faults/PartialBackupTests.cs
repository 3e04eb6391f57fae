using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.RegularExpressions;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;

namespace Gateway.Lab.Faults;

/// <summary>A site that is destroyed after the first point of its first backup, when most of the content is not sent yet.</summary>
[TestFixture, Category("Faults")]
public sealed class PartialBackupTests
{
    private const int FileBytes = 1 << 20;

    /// <summary>Less than a read waits for a backup that is away.</summary>
    private static readonly TimeSpan ReplyMax = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, byte[]> _files = [];
    private LabMachines _machines = null!;

    private string[] Place => [_machines.Directory["backup"], "--key-file", _machines.Directory["key"]];

    [OneTimeSetUp]
    public async Task InterruptAsync()
    {
        _machines = new LabMachines();
        var local = Directory.CreateDirectory(_machines.Directory["local"]).FullName;
        foreach (var name in Enumerable.Range(0, 200).Select(number => $"file{number}"))
            await File.WriteAllBytesAsync(Path.Join(local, name), _files[name] = RandomNumberGenerator.GetBytes(FileBytes));
        await _machines.UpAsync(1, "--listen", "0.0.0.0");
        await _machines.ShellAsync(1, $"""
            nasgate file put /random --from {local}
            nasgate backup add {_machines.Directory["backup"]} --rate 1
            nasgate backup key > {_machines.Directory["key"]}
            """);
        await _machines.AwaitAsync(1, ["backup", "points", .. Place], spans => spans.GetArrayLength() > 0);
        _machines.PowerOff(1);
        Directory.Delete(_machines.DataOf(1), recursive: true);
    }

    [OneTimeTearDown]
    public void Stop()
    {
        _files.Clear();
        _machines.Dispose();
    }

    [Test]
    public async Task Without_the_option_it_is_refused_with_advice([Values("restore", "serve", "extract")] string command)
    {
        string[] target = command == "extract" ? [_machines.Directory["refused"]] : [];
        var (code, output) = await _machines.TryAsync(command == "serve" ? 5 : 4, ["backup", command, .. Place, .. target]);
        Assert.That((code, output), Is.EqualTo((1, "nasgate: volume files has no whole point: --partial gives what was sent")));
    }

    [Test]
    public async Task A_restore_has_all_names_and_what_was_sent()
    {
        // From a copy, because the resumed site writes to its backup.
        HostCommand.Run("cp", "-a", Place[0], _machines.Directory["copy"]);
        var said = await _machines.RunAsync(2, ["backup", "restore", _machines.Directory["copy"], .. Place[1..], "--partial"]);
        await _machines.UpAsync(2, "--listen", "0.0.0.0");
        var intact = ReadAll(2);
        AssertAmount(intact, said);

        await _machines.RunAsync(2, "backup", "resume", "--yes");
        await _machines.ShellAsync(2, "echo later | nasgate file put /later; nasgate file get /later | grep later");
        Assert.That(ReadAll(2), Is.EqualTo(intact));

        // What the manual advises for the files that will never arrive.
        var (code, lost) = await _machines.TryAsync(2, "verify");
        Assert.That(code == 1 && lost.Contains("/random/file", StringComparison.Ordinal), lost);
        await _machines.ShellAsync(2, "nasgate file remove /random --recursive; nasgate history off; nasgate history on");
        await _machines.AwaitAsync(2, ["status"], status => !status.TryGetProperty("restoredSite", out var site) || site.ValueKind == JsonValueKind.Null);
        await _machines.RunAsync(2, "backup", "sync");
        _machines.PowerOff(2);
    }

    [Test]
    public async Task A_second_site_has_all_names_and_what_was_sent()
    {
        using var site = _machines.Start(3, ["backup", "serve", .. Place, "--partial", "--listen", "0.0.0.0"]);
        var said = await site.LineAsync("Warning:", LabMachines.StepMax);
        AssertAmount(ReadAll(3), said);
    }

    [Test]
    public async Task An_extraction_marks_the_files_that_were_not_sent()
    {
        var target = _machines.Directory["extracted"];
        var (code, said) = await _machines.TryAsync(4, ["backup", "extract", .. Place, target, "--partial", "--path", "/random"]);
        Assert.That(code, Is.EqualTo(1), said);
        var copies = new DirectoryInfo(target).GetFiles("*", SearchOption.AllDirectories);
        Assert.That(copies.Select(copy => Path.GetFileNameWithoutExtension(copy.Name)), Is.EquivalentTo(_files.Keys));
        var intact = copies.Where(copy => copy.Extension != ".incomplete").ToList();
        foreach (var copy in intact) Assert.That(File.ReadAllBytes(copy.FullName).AsSpan().SequenceEqual(_files[copy.Name]), copy.Name);
        AssertAmount(intact.Count, said);
    }

    // The file at which the point ends may be sent in part.
    private void AssertAmount(int intact, string said)
    {
        Assert.That(said, Does.Contain("bytes of content, which were not sent yet"));
        var missing = double.Parse(Regex.Match(said, @"lacks (\d+) bytes").Groups[1].Value, CultureInfo.InvariantCulture);
        Assert.That(intact, Is.InRange(1, _files.Count - 1).And.EqualTo(_files.Count - missing / FileBytes).Within(1), said);
    }

    // Returns the number of files that can be read.
    private int ReadAll(int machine)
    {
        var server = new IPEndPoint(IPAddress.Parse(LabMachines.AddressOf(machine)), Nasgate.NfsPort);
        using var share = _machines.Network.Enter(() => NfsShare.Mount(server, server.Port, "/files", (uint)LabRun.NextNumber() << 16, replyMax: ReplyMax));
        var (folder, intact) = (share.Lookup(share.Root, "random").Handle, 0);
        foreach (var (name, content) in _files)
        {
            var found = share.Lookup(folder, name);
            Assert.That(found.Status, Is.EqualTo(Nfs3Status.Ok), name);
            var read = share.Read(found.Handle, 0, FileBytes);
            Assert.That(read.Status, Is.AnyOf(Nfs3Status.Ok, Nfs3Status.IO), () => $"{name}\n{_machines.Tails}");
            if (read.Status != Nfs3Status.Ok) continue;
            Assert.That(read.Content.ToArray().AsSpan().SequenceEqual(content), name);
            intact++;
        }

        return intact;
    }
}
