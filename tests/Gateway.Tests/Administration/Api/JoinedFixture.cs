using Gateway.Cli.Processes;
using Gateway.Cluster.Machines;
using Gateway.Hosting;
using Gateway.Hosting.Nodes;
using Gateway.Replication.Links;
using Gateway.Replication.Owner;
using Gateway.Tests.Cli;
using Gateway.Tests.Identity.Kerberos;
using Gateway.Tests.Identity.Users.Domains;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Administration.Api;

/// <summary>A gateway that has joined <see cref="TestRealm"/> after its start.</summary>
public abstract class JoinedFixture : CommandFixture
{
    private Part<GatewayParts> _gateway = null!;

    private protected GatewayParts Parts => _gateway.Value;

    private protected FakeAccounts Accounts { get; } = new();

    [SetUp]
    public Task Join()
    {
        (Parts.Users.Domain.Accounts, Accounts.IsAway) = (Accounts, false);
        return TestRealm.JoinAsync(Parts.Users);
    }

    protected override async Task RunGatewayAsync(CancellationToken stopping)
    {
        using var host = new ProcessHost(GatewayProcess.LogCategory, NullLoggerFactory.Instance, Options.Process.Time);
        var trust = host.Add("link trust", () => new LinkTrust(Secret));
        var nodes = host.Add("nodes", () => new SingleMachineNodes(new MachineDirectory(Options.Process.DataDirectory), 1, trust.Value, Options.Process.Time, host.Loggers)
        {
            IsFounding = () => false,
        });
        host.AddStep("open nodes", _ => nodes.Value.OpenAsync());
        var setup = new GatewaySetup(Secret, trust)
        {
            Nodes = () => [.. nodes.Value.Nodes.Select(node => new NodeAddress(node.Name, nodes.Value.Find(node.Name)!))],
            FindOwnNode = node => nodes.Value.Find(node),
            AddParts = (gateway, _) => _gateway = gateway,
        };
        await GatewayProcess.RunAsync(host, Options with { MakesFirstUser = true, KeepsHistory = true }, setup, stopping);
    }
}
