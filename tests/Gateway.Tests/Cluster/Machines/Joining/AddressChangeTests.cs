using System.Net;
using System.Security.Cryptography.X509Certificates;
using Gateway.Cli.Processes;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Certificates;
using Gateway.Cluster.Machines.Joining;
using Gateway.Cluster.Machines.Members;
using Gateway.Cluster.Records;
using Gateway.Hosting.Nodes;
using Gateway.Replication.Tests.Store;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Cluster.Machines.Joining;

/// <summary>The cluster's side of a change of address. The witness <c>w</c> asks for it.</summary>
[Category("Slow")]
public sealed class AddressChangeTests
{
    private InvitingCluster _cluster = null!;
    private MachineIdentity _before = null!;

    private IPAddress Address => _cluster.PlaceOf("new").Address;

    [SetUp]
    public async Task StartAsync()
    {
        _cluster = new InvitingCluster();
        await _cluster.StartAsync();
        _before = await _cluster.JoinAsync("w", await _cluster.InviteAsync(), isWitness: true);
    }

    [TearDown]
    public async Task StopAsync() => await _cluster.DisposeAsync();

    [Test]
    public async Task The_record_and_the_certificate_get_the_address_and_nothing_else()
    {
        await new MachineRecords(_cluster.Control).ChangeAsync("w", found => found with { Witness = false }, default);
        await AskAsync(Address);
        var grant = await AskAsync(Address);

        using var certificate = X509Certificate2.CreateFromPem(grant.Issued.Certificates[CertificateFiles.Machine]);
        Assert.That(certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().Single().EnumerateIPAddresses(), Is.EqualTo([Address]));
        Assert.That(grant.Machines.Single(machine => machine.Name == "w").Address, Is.EqualTo(Address.ToString()));
        Assert.That(MachineCertificate.IsOfGateway(certificate), Is.False);
        Assert.That(grant.Issued.Certificates.Keys, Does.Not.Contain(CertificateFiles.Gateway));
    }

    [Test]
    public async Task A_copy_does_not_take_the_place_of_a_running_machine()
    {
        await _cluster.Control.CompareAndSetAsync(MachinePresence.Prefix + "w", 0, "{}", default);
        await AssertRefusedAsync(Address, ErrorCode.AlreadyExists);
    }

    [Test]
    public async Task A_removed_machine_does_not_return_at_another_address()
    {
        await new MachineRecords(_cluster.Control).DeleteAsync("w", default);
        await new CertificateUpkeep(_cluster.Control, _cluster.Authority, _cluster.Time, NullLogger.Instance).RunAsync(default);
        await AssertRefusedAsync(Address, ErrorCode.PermissionDenied);
    }

    [Test]
    public Task The_address_of_another_machine_is_refused() => AssertRefusedAsync(_cluster.Server.Address, ErrorCode.Conflict);

    [Test]
    public async Task The_signing_request_of_a_join_or_of_another_move_moves_no_machine()
    {
        using var key = _cluster.FilesOf("w").LoadOrCreateKey();
        await AssertRefusedAsync(Address, ErrorCode.Invalid, SigningRequests.Create(key));
        await AssertRefusedAsync(Address, ErrorCode.Invalid, SigningRequests.Create(key, _before.Address));
    }

    [Test]
    public async Task A_request_that_has_changed_nothing_is_forgotten_while_the_machine_runs()
    {
        var (directory, time) = (_cluster.DirectoryOf("w"), new ManualTime());
        Assert.That(await new AddressChange(directory, _before, _cluster.Time).TryAsync([], default), Is.Null);

        await using var move = new UnfinishedMove(directory, _before, _cluster.Control, new BackgroundLoops(time));
        Assert.That(MovedProcess.IsNeeded(directory, _before));
        time.Advance(UnfinishedMove.Delay);
        await Assert.ThatAsync(() => Task.Run(() => SpinWait.SpinUntil(() => !MovedProcess.IsNeeded(directory, _before), TimeSpan.FromMinutes(1))), Is.True);
    }

    [Test]
    public async Task A_request_that_has_left_a_trace_is_kept([Values("record", "issued", "saved")] string trace)
    {
        var (directory, machines) = (_cluster.DirectoryOf("w"), new MachineRecords(_cluster.Control));
        directory.Replace(directory.MovingFile, "");
        var grant = await AskAsync(Address);
        if (trace == "saved") _cluster.FilesOf("w").InstallReaddressed(grant.Issued, _before.Own.Key, _cluster.Time.GetUtcNow());
        if (trace != "issued") await AskAsync(_before.Address);
        await machines.ChangeAsync("w", found => found with { Address = trace == "record" ? Address.ToString() : _before.Own.Address }, default);

        await UnfinishedMove.ForgetAsync(directory, _before, _cluster.Control, default);
        Assert.That(directory.IsMoving);
    }

    [Test]
    public async Task A_machine_that_has_missed_its_grant_gets_its_old_address_back()
    {
        var directory = _cluster.DirectoryOf("w");
        var change = new AddressChange(directory, _before, _cluster.Time);
        Assert.That(MovedProcess.IsNeeded(directory, _before), Is.False);

        // The first request fails, because nothing listens. The second is recorded, and only its certificates are saved.
        Assert.That(await change.TryAsync([], default), Is.Null);
        _cluster.FilesOf("w").InstallReaddressed((await AskAsync(Address)).Issued, _before.Own.Key, _cluster.Time.GetUtcNow());
        Assert.That(MovedProcess.IsNeeded(directory, _before));

        using var control = ClusterControl.Borrow(_cluster.Control, _before.Cluster, _cluster.Time, NullLoggerFactory.Instance);
        var updates = new MachineUpdates(directory, _before, control, null!, _ => { }, () => { }, _cluster.Time);
        await updates.FollowRecordAsync(default);
        Assert.That((await updates.Displaced).Message, Does.Contain("Start it again").And.Not.Contain("empty data directory"));

        await using var callers = new Callers(_before.Own.EndPoint(_before.Ports.EtcdClient), new BackgroundLoops(_cluster.Time), NullLogger.Instance);
        Assert.That(await change.TryAsync([], default), Is.EqualTo(_before.Own.Address), () => change.Problem);
        Assert.That((await new MachineRecords(_cluster.Control).FindAsync("w", default))!.Address, Is.EqualTo(_before.Own.Address));
        using var certificate = X509Certificate2.CreateFromPem(await File.ReadAllTextAsync(directory.CertificateFile));
        Assert.That(certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().Single().EnumerateIPAddresses(), Is.EqualTo([_before.Address]));
        Assert.That(MovedProcess.IsNeeded(directory, _before), Is.False);
    }

    private async Task<MoveGrant> AskAsync(IPAddress address, byte[]? signed = null)
    {
        await using var callers = new Callers(new IPEndPoint(address, _before.Ports.EtcdClient), new BackgroundLoops(_cluster.Time), NullLogger.Instance);
        using var key = _cluster.FilesOf("w").LoadOrCreateKey();
        using var authority = X509Certificate2.CreateFromPem(_cluster.Authority.Record.Certificate);
        using var client = new JoinClient(_cluster.Server, address, authority);
        return await client.MoveAsync(new MoveRequest(signed ?? SigningRequests.Create(key, address), address.ToString()), default);
    }

    private async Task AssertRefusedAsync(IPAddress address, ErrorCode code, byte[]? signed = null)
    {
        var before = await _cluster.DumpAsync();
        await Assert.ThatAsync(() => AskAsync(address, signed), Throws.TypeOf<OperationException>().With.Property(nameof(OperationException.Code)).EqualTo(code));
        Assert.That(await _cluster.DumpAsync(), Is.EqualTo(before));
    }
}
