using Gateway.Lab.Life.Clients;
using Gateway.Protocol.Nfs3;

namespace Gateway.Lab.Faults;

/// <summary>One user fills the disk of a plain <c>nasgate up</c>. Ann has deleted a file before, and must get it back.</summary>
[TestFixture, Category("Faults")]
public sealed class HistoryFloodTests
{
    private const int Contract = 20;
    private const int Document = 5;
    private const int Clip = 20;

    private LabDirectory _directory = null!;
    private LabNetwork _network = null!;
    private Nasgate _nasgate = null!;
    private HostProcess _gateway = null!;
    private NfsUser _ann = null!;
    private NfsUser _eve = null!;
    private int _total;

    public enum Attack
    {
        Overwrite,
        OverwriteOwnTwice,
        CopyOwnAndDelete,
    }

    [SetUp]
    public async Task StartAsync()
    {
        (_directory, _network) = (new LabDirectory(), new LabNetwork());
        _nasgate = new Nasgate(_network, _directory);
        _gateway = await _nasgate.UpAsync(Path.Combine(_directory.MountSmall("disk", 2048), "data"));
        await _nasgate.RequireAsync("permission", "set", "/", "--write", "everyone", "--yes");
        (_ann, _eve) = (new NfsUser(_network, LabNetwork.HostAddress, 1001), new NfsUser(_network, LabNetwork.HostAddress, 1002));
        _total = _ann.AvailableMebibytes;
        Assert.That(_ann.Save("contract", Contract, 1), Is.EqualTo(Nfs3Status.Ok));
        await Office.PassSecondAsync();
        _ann.Remove("contract");
    }

    [TearDown]
    public void Stop()
    {
        _ann?.Dispose();
        _eve?.Dispose();
        _gateway.Dispose();
        _network.Dispose();
        _directory.Dispose();
    }

    [Test]
    public async Task A_file_that_is_saved_again_and_again_loses_only_versions_in_between()
    {
        var times = new List<string>();
        for (var save = 0; save * Clip < 2 * _total; save++)
        {
            Assert.That(_eve.Save("draft", Clip, save), Is.EqualTo(Nfs3Status.Ok), $"save {save}");
            if (save < 2) times.Add(await Office.PassSecondAsync());
        }

        Assert.That(_eve.CanRead($".snapshots/{times[0]}/draft", Clip, 0));
        Assert.That(_eve.CanRead($".snapshots/{times[1]}/draft", Clip, 1), Is.False);
        var (code, output) = await _nasgate.RunAsync("file", "get", "/draft", "--at", times[1]);
        Assert.That(code, Is.Not.Zero);
        Assert.That(output, Does.Contain("this version was dropped"));
        (code, output) = await _nasgate.RunAsync("restore", "/draft", "--at", times[1]);
        Assert.That(code, Is.EqualTo(1));
        Assert.That(output, Does.Contain("that version was dropped").And.Contain("  /draft"));
        Assert.That(await _nasgate.RequireAsync("job", "show", "1"), Does.Match("not restored: +1 file"));
        await CheckAnnAsync();
    }

    [Test]
    public async Task Ransomware_is_refused_and_named_and_every_file_comes_back([Values] Attack attack)
    {
        var names = Enumerable.Range(0, _total * 6 / 10 / Document).Select(number => $"document{number}").ToList();
        var writer = attack == Attack.Overwrite ? _ann : _eve;
        Assert.That(names.Select(name => writer.Save(name, Document, 2)).ToList(), Is.All.EqualTo(Nfs3Status.Ok));
        var before = await Office.PassSecondAsync();

        var hit = names.TakeWhile(name => Encrypt(name, attack) == Nfs3Status.Ok).Count();
        TestContext.Progress.WriteLine($"measured: {attack} was refused after {hit} of {names.Count} files");
        Assert.That(hit, Is.InRange(names.Count / 4, names.Count - 1));
        Assert.That(names.Where(name => !_ann.CanRead($".snapshots/{before}/{name}", Document, 2)), Is.Empty);
        Assert.That(await AwaitAlertAsync(isOn: true), Does.Contain("refuses the writes of uid 1002 at").And.Contain("nasgate history release --volume files"));
        await CheckAnnAsync();

        await _nasgate.RequireAsync("restore", "/", "--at", before, "--yes");
        Assert.That(names.Where(name => !_ann.CanRead(name, Document, 2)), Is.Empty);
        await _nasgate.RequireAsync("history", "release");
        Assert.That(_eve.Save("wanted", _total / 5, 5), Is.EqualTo(Nfs3Status.Ok));
        Assert.That(await AwaitAlertAsync(isOn: false), Does.Not.Contain("WriterRefused"));
    }

    [Test]
    public async Task A_camera_never_fails_and_sees_its_deletions()
    {
        var clips = new Queue<string>();
        for (var clip = 0; clip * Clip < 2 * _total; clip++)
        {
            while (_eve.AvailableMebibytes < _total / 5) _eve.Remove(clips.Dequeue());
            clips.Enqueue($"clip{clip}");
            Assert.That(_eve.Save($"clip{clip}", Clip, clip), Is.EqualTo(Nfs3Status.Ok), $"clip {clip}");
        }

        Assert.That(clips.Count * Clip, Is.GreaterThan(_total / 2), "It has deleted far more than it had to.");
        Assert.That(await _nasgate.RequireAsync("deleted", "/"), Does.Match("dropped +clip0"));
        await CheckAnnAsync();
    }

    private Nfs3Status Encrypt(string name, Attack attack)
    {
        var copies = attack == Attack.CopyOwnAndDelete;
        if (copies) Assert.That(_eve.CanRead(name, Document, 2));
        var status = _eve.Save(copies ? name + ".locked" : name, Document, 3);
        if (status != Nfs3Status.Ok) return status;

        if (copies) _eve.Remove(name);
        return attack == Attack.OverwriteOwnTwice ? _eve.Save(name, Document, 4) : status;
    }

    private async Task CheckAnnAsync()
    {
        Assert.That(_ann.CanRead(".snapshots/deleted/contract", Contract, 1));
        Assert.That(_ann.Save("letter", 2, 6), Is.EqualTo(Nfs3Status.Ok));
        await _nasgate.RequireAsync("verify");
    }

    private async Task<string> AwaitAlertAsync(bool isOn)
    {
        var alerts = "";
        await Poll.UntilAsync(async () => (alerts = (await _nasgate.RunAsync("alert", "list", "--json")).Output).Contains("WriterRefused") == isOn, Nasgate.StartMax);
        return alerts;
    }
}
