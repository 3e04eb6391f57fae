using Gateway.Cluster.Machines.Etcd;

namespace Gateway.Tests.Cluster.Machines.Etcd;

public sealed class EtcdProgramTests
{
    [Test]
    public void A_missing_etcd_names_the_package() => Assert.That(
        () => EtcdProgram.Find(_ => null), Throws.TypeOf<StartException>().With.Message.Contains("etcd-server"));

    [TestCase("/nonexistent/etcd", "cannot run /nonexistent/etcd: No such file")]
    [TestCase("/bin/true", "/bin/true is not etcd")]
    public void The_named_program_is_not_passed_over(string file, string message) => Assert.That(
        () => EtcdProgram.Find(name => name == EtcdProgram.Variable ? file : "/usr/bin"),
        Throws.TypeOf<StartException>().With.Message.StartsWith(message));
}
