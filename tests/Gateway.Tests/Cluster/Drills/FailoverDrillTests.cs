using System.Net;
using System.Text;
using Gateway.Cluster.Drills;
using Gateway.FileSystem;
using Gateway.FileSystem.Names;
using Gateway.Hosting.Serving;
using Gateway.Replication.Store;
using Gateway.Tests.Hosting;
using Gateway.Tests.Identity.Users;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Cluster.Drills;

/// <summary>What a drill leaves on the volume when it fails: nothing.</summary>
public sealed class FailoverDrillTests
{
    private ControlDirectory _control = null!;
    private FileServer _server = null!;

    private IPEndPoint Nfs => _server.Protocols!.NfsAddress;

    [SetUp]
    public async Task SetUp()
    {
        _control = new ControlDirectory();
        _server = new FileServer(
            LocalGateway.Options(), ControlDirectory.Secret(), _control.Users(), TimeProvider.System, NullLoggerFactory.Instance);
        await _server.OpenAsync("files", new MemoryVolumeStore(), default);
    }

    [TearDown]
    public async Task TearDown()
    {
        await _server.DisposeAsync();
        _control.Dispose();
    }

    [Test]
    public async Task A_change_that_is_refused_leaves_no_file()
    {
        IReadOnlyList<string> during = [];
        Assert.That(
            () => RunAsync(
                async () =>
                {
                    during = await FilesAsync();
                    throw new StartException("no gateway 'nowhere' stands by");
                },
                default),
            Throws.TypeOf<StartException>().With.Message.Contains("nowhere"));
        Assert.That(during, Has.Count.EqualTo(1));
        Assert.That(await FilesAsync(), Is.Empty);
    }

    [Test]
    public async Task A_drill_that_is_stopped_leaves_no_file()
    {
        using var stop = new CancellationTokenSource();
        Assert.That(() => RunAsync(stop.CancelAsync, stop.Token), Throws.InstanceOf<OperationCanceledException>());
        Assert.That(await FilesAsync(), Is.Empty);
    }

    private Task<DrillResult> RunAsync(Func<Task> change, CancellationToken stop) =>
        FailoverDrill.RunAsync([Nfs], "files", change, TimeProvider.System, stop);

    private async Task<IReadOnlyList<string>> FilesAsync()
    {
        var (tree, found) = (_server.Find("files")!, new NameVisitor());
        await tree.Directories.ListAsync(tree.Root, 0, found, Caller.Root);
        return found.Names;
    }

    private sealed class NameVisitor : DirectoryVisitor
    {
        public List<string> Names { get; } = [];

        public override bool WantsAttributes => false;

        public override bool Visit(in DirectoryEntry entry)
        {
            var name = Encoding.UTF8.GetString(entry.Name);
            if (name is not ("." or "..")) Names.Add(name);
            return true;
        }
    }
}
