using Gateway.Administration.Operations.Accounts;
using Gateway.Cluster.Domain;

namespace Gateway.Tests.Administration.Api;

public sealed class DomainAdviceTests : JoinedFixture
{
    private DomainOperations Domain => new(Parts);

    [Test]
    public async Task A_gateway_on_loopback_says_that_nobody_can_connect() => Assert.That(
        (await Domain.ReportAsync(tests: false, default)).Checks.Select(check => check.Advice),
        Has.One.EqualTo("name the NFS clients with nasgate setting set nfs ADDRESS,…, and restart with --listen 0.0.0.0"));

    [Test]
    public Task An_empty_name_is_not_the_default() => Assert.ThatAsync(
        () => Domain.CheckAsync(new JoinTarget("corp.test", "", Replace: true), default), Throws.Exception.With.Message.Contains("not a DNS name"));
}
