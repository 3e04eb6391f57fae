using System.Diagnostics.Metrics;
using System.Net;
using System.Security.Cryptography;
using Gateway.Identity.Users;
using Gateway.Protocol.Ntlm;
using Gateway.Smb.Authentication;
using Gateway.Telemetry.Metrics;
using Gateway.Tests.Identity.Users;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Smb.Authentication;

/// <summary>An authenticator with the user alice and the disabled user bob.</summary>
public abstract class LogonFixture
{
    protected const string Password = "Pass1word!";

    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private ControlDirectory _control = null!;
    private GatewayMetrics _metrics = null!;

    internal UserDirectory Users { get; private set; } = null!;

    internal Authenticator Authenticator { get; private set; } = null!;

    [SetUp]
    public async Task MakeUsersAsync()
    {
        _control = new ControlDirectory();
        _metrics = new GatewayMetrics(_services.GetRequiredService<IMeterFactory>());
        Users = _control.Users();
        await Users.AddAsync(new NewUser("alice", Password), default);
        await Users.AddAsync(new NewUser("bob", Password), default);
        await Users.ChangeAsync("bob", new(Disabled: true), default);
        Authenticator = new Authenticator(Users, "files", _metrics, TimeProvider.System, NullLogger.Instance);
    }

    [TearDown]
    public void Dispose()
    {
        _metrics.Dispose();
        _control.Dispose();
    }

    [OneTimeTearDown]
    public void DisposeServices() => _services.Dispose();

    internal static IPAddress Address(int number) => new(unchecked([10, (byte)(number >> 16), (byte)(number >> 8), (byte)number]));

    /// <summary>All three messages of a log-on.</summary>
    internal static LogonAttempt Attempt(string user, string password)
    {
        var client = new NtlmClient { User = user, Password = password };
        Assert.That(NtlmNegotiate.TryParse(client.RawNegotiate, out var negotiate));
        var serverChallenge = RandomNumberGenerator.GetBytes(NtlmChallenge.ChallengeBytes);
        var challenge = new NtlmChallenge
        {
            Flags = NtlmChallenge.Answer(negotiate.Flags),
            ServerChallenge = serverChallenge,
            NetBiosName = "FILES",
            DnsName = "files",
            Timestamp = 1,
        }.ToBytes();
        return LogonAttempt.TryMake(client.RawNegotiate, challenge, client.RawAnswer(challenge), serverChallenge)!;
    }
}
