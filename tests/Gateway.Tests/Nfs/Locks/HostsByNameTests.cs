using Gateway.Nfs.Exports;
using Gateway.Nfs.Locks;
using Gateway.Protocol.Nlm4;

namespace Gateway.Tests.Nfs.Locks;

/// <summary>NAT gives the first client the address 127.0.0.4 too. The export does not admit 127.0.0.9.</summary>
[TestFixture]
internal sealed class HostsByNameTests : LockFixture
{
    private protected override bool KnowsHostsByName => true;

    private protected override ExportOptions Export { get; } = ExportOptions.Default("files") with { Clients = [new() { Match = "127.0.0.0/29" }] };

    [SetUp]
    public async Task LockAsync() => Assert.That(await One.LockAsync(Handle, 0, 10), Is.EqualTo(Nlm4Status.Granted));

    [Test]
    public async Task An_unlock_from_another_address_frees_the_lock_at_the_next_owner()
    {
        await RestartAsync();
        Assert.That(ClientMonitors.ListNames(Tree.Monitors).Values, Is.EqualTo(["one.example"]));
        await Client(2, "other.example").UnlockAsync(Handle, 0, 10);
        Assert.That(await IsHeldAsync());

        await Client(4, "one.example").UnlockAsync(Handle, 0, 10);
        Assert.That(await IsHeldAsync(), Is.False);
    }

    [Test]
    public async Task A_retransmission_from_another_address_does_not_run_again()
    {
        await One.UnlockAsync(Handle, 0, 10);
        Assert.That(await Client(4, "one.example").LockAsync(Handle, 0, 10), Is.EqualTo(Nlm4Status.Granted));
        Assert.That(await IsHeldAsync(), Is.False);
    }

    [TestCase(4, "one.example", false)]
    [TestCase(4, "one", false)]
    [TestCase(2, "other.example", true)]
    [TestCase(9, "one.example", true)]
    public async Task A_reboot_counts_by_name_and_only_from_a_client_of_the_volume(int address, string name, bool stays)
    {
        await Client(address, name).NotifyAsync(One.State + 2);
        Assert.That(await IsHeldAsync(), Is.EqualTo(stays));
    }

    [TestCase(4, false)]
    [TestCase(9, true)]
    public async Task Only_a_client_of_the_volume_frees_all_locks_of_a_name(int address, bool stays)
    {
        await Client(address, "one.example").FreeAllAsync();
        Assert.That(await IsHeldAsync(), Is.EqualTo(stays));
    }

    private async Task<bool> IsHeldAsync() => (await Two.TestAsync(Handle, 0, 10)).Status == Nlm4Status.Denied;
}
