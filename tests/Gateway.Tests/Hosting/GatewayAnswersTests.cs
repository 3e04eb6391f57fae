using Gateway.Cluster;
using Gateway.Hosting;
using Gateway.Operations;
using Gateway.Replication;
using Gateway.Replication.Links;
using Gateway.Replication.Owner;
using Gateway.Tests.Nfs.Rpc;
using Gateway.Tests.Users;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Hosting;

/// <summary>What a gateway answers that owns no volume.</summary>
public sealed class GatewayAnswersTests
{
    private ControlDirectory _control = null!;
    private FileServer _server = null!;
    private GatewayVolumes _volumes = null!;
    private GatewayAnswers _answers = null!;

    [SetUp]
    public void SetUp()
    {
        _control = new ControlDirectory();
        var (options, trust) = (LocalGateway.Options(_control.Path), new LinkTrust(ControlDirectory.Secret()));
        _server = new FileServer(
            options, ControlDirectory.Secret(), _control.Users(), TimeProvider.System, NullLoggerFactory.Instance);
        _volumes = new GatewayVolumes(
            options, [new NodeAddress("n1", "127.0.0.1", 1)], _control.Control, _server, new NoAddress(), trust,
            BootTimeProvider.Instance, NullLoggerFactory.Instance);
        _answers = new GatewayAnswers(
            ControlDirectory.Secret(), trust, _volumes, _server, _control.Users(),
            new NodeRegistry(_control.Control, NullLogger.Instance), BootTimeProvider.Instance);
    }

    [TearDown]
    public async Task TearDown()
    {
        _answers.Dispose();
        await _volumes.DisposeAsync();
        await _server.DisposeAsync();
        _control.Dispose();
    }

    [TestCase(null)]
    [TestCase("/files")]
    public async Task Who_asks_the_wrong_gateway_is_told_which_is_the_right_one(string? path)
    {
        Assert.That(await _volumes.TryCreateAsync("files", null, default), Is.Null);
        _volumes.Start();
        await Eventually.HoldsAsync(() => _volumes.Find("files") is not null);
        Assert.That(() => _answers.HealAsync(path, now: false, default), Refuses("ask the one that does"));

        const string serving = """{ "gateway": "gw2", "epoch": 1, "addresses": ["10.0.0.2:2049"] }""";
        Assert.That(await _control.Control.CompareAndSetAsync("alive/volumes/files", 0, serving, default), Is.Not.Null);
        await Eventually.HoldsAsync(() => _volumes.Find("files")!.Status.Owner == "gw2");
        Assert.That(() => _answers.HealAsync(path, now: false, default), Refuses("ask gw2"));
        Assert.That(() => _answers.VerifyAsync(path, default), Refuses("ask gw2"));
    }

    private static NUnit.Framework.Constraints.Constraint Refuses(string hint) =>
        Throws.TypeOf<StartException>().With.Message.EndsWith(hint);
}
