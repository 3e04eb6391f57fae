using Gateway.FileSystem;
using Gateway.FileSystem.Opens.Leased;
using static Gateway.NfsClient.V4.Compound;
using static Gateway.Protocol.Nfs4.Nfs4Status;

namespace Gateway.Tests.Nfs.V4;

/// <summary>What an administrator sees of the hosts, and takes from them.</summary>
public sealed class HostTests : Nfs4Fixture
{
    [Test]
    public async Task A_host_that_loses_its_locks_learns_of_it_and_others_keep_theirs()
    {
        var (desk, taken, kept) = (StartClient("Linux NFSv4.2 desk"), At(MakeFile("taken")), At(MakeFile("kept")));
        var locks = Run(taken.Lock(Run(taken.Open(), desk).Stateid), desk).Stateid;
        Run(kept.Lock(Run(kept.Open()).Stateid));
        Assert.That(Server.Hosts.List(Tree, StateKind.Locks).Select(one => one.Host), Is.EquivalentTo(["desk", ClientName]));

        Assert.That(await Server.Hosts.ReleaseLocksAsync(Tree, "desk"), Is.EqualTo(FileStatus.Ok));

        Expect(BadSession, taken.Write(new byte[1], locks), desk);
        Expect(Ok, taken.TestLock());
        Expect(Denied, kept.TestLock());
        Assert.That(await Server.Hosts.ReleaseLocksAsync(Tree, "desk"), Is.EqualTo(FileStatus.NoEntry));
    }
}
