using System.Net;
using System.Net.Sockets;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Recovery;

namespace Gateway.Tests.Cluster.Machines;

/// <summary>The command runs on <c>a</c>. <c>w</c> is a witness.</summary>
public sealed class RemainingMachinesTests
{
    private static readonly MachineIdentity Identity = new()
    {
        Cluster = Guid.Empty,
        Own = Machine("a", 1),
        Peers = [Machine("w", 3) with { Witness = true }, Machine("b", 2)],
    };

    private MachineDirectory _directory = null!;

    [SetUp]
    public void Create()
    {
        _directory = new MachineDirectory(Directory.CreateTempSubdirectory("nasgate-remaining-").FullName);
        _directory.WriteIdentity(Identity);
    }

    [TearDown]
    public void Delete() => Directory.Delete(_directory.DataDirectory, recursive: true);

    [TestCase("d", "a machine that has seen it join")]
    [TestCase("b", "as b=127.0.8.9")]
    public async Task A_machine_that_has_joined_or_moved_unseen_is_not_given_up_while_it_runs(string name, string advice)
    {
        using var listener = new TcpListener(IPAddress.Parse("127.0.8.9"), 0);
        listener.Start();
        var saved = Machine(name, 9) with { Port = ((IPEndPoint)listener.LocalEndpoint).Port - new MachinePorts(0).EtcdPeer };
        var remaining = Find(["a", "w"]);

        await Assert.ThatAsync(
            () => remaining.RequireSilentAsync([saved], TimeProvider.System, default),
            Throws.TypeOf<OperationException>().With.Message.Contains($"machine {name} is running").And.Message.Contains(advice));

        // A named machine may have taken its address.
        await (remaining with { Named = [Identity.Own, saved with { Name = "w", Key = "w" }] }).RequireSilentAsync([saved], TimeProvider.System, default);
    }

    [Test]
    public void The_command_is_sent_to_a_machine_that_can_run_it() => Assert.That(
        () => Find(["a", "w", "b"], "a"), Throws.TypeOf<OperationException>().With.Message.StartsWith("b has kept").And.Message.EndsWith("run this there"));

    [Test]
    public void If_only_a_witness_has_kept_its_address_the_ways_out_are_named()
    {
        Assert.That(() => Find(["a", "b", "w"], "a", "b"), Throws.TypeOf<OperationException>().With.Message.Contains("w=ADDRESS").And.Message.Contains("leave it out"));
        Assert.That(Find(["a", "b", "w"], "a", "b", "w").Named, Has.Count.EqualTo(3));
        Assert.That(Find(["a", "b"], "a", "b").Named, Has.Count.EqualTo(2));
    }

    private static MachineRecord Machine(string name, byte host) => new()
    {
        Name = name,
        Address = new IPAddress([127, 0, 8, host]).ToString(),
        Port = MachinePorts.UsualFirst,
        Nodes = [],
        State = MachineState.Member,
        Key = name,
    };

    private RemainingMachines Find(string[] from, params string[] moved) => RemainingMachines.Find(
        _directory.DataDirectory,
        new RecoveryRequest { From = from, Addresses = moved.ToDictionary(name => name, name => new IPAddress([127, 0, 8, (byte)name[0]])) })!;
}
