using System.Net;
using System.Security.Cryptography.X509Certificates;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Certificates;
using Gateway.Cluster.Machines.Joining;
using Gateway.Cluster.Reports;
using Gateway.EtcdServer;
using Gateway.Replication.Control;
using Gateway.Replication.Links;
using Gateway.Replication.Links.Tls;
using Gateway.Telemetry.Audit;
using Gateway.Tests.Identity.Users;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Cluster.Machines.Joining;

/// <summary>The machine <c>a</c> with its join port on loopback, and a control file in place of etcd. New machines are directories.</summary>
internal sealed class InvitingCluster : IAsyncDisposable
{
    private static readonly byte[] Key = [.. Enumerable.Repeat((byte)7, 32)];

    private readonly ControlDirectory _control = new();
    private readonly int _network = FreePort.Find();
    private readonly AuditTrail _audit;
    private readonly MachineRecord _own;
    private readonly Dictionary<string, MachinePlace> _places = [];
    private IAsyncDisposable? _endpoint;

    public InvitingCluster()
    {
        Control = new FailingControl(_control.Control);
        Authority = MachineAuthority.Create(Secret, Time.GetUtcNow());
        _audit = new AuditTrail(new AuditStore(Path.Combine(_control.Path, "audit"), 2 << 20), "a", _control.Users().Lookup, Time, NullLogger.Instance);
        using var key = FilesOf("a").LoadOrCreateKey();
        FilesOf("a").SaveKey(key);
        _own = new MachineRecord
        {
            Name = "a",
            Address = AddressOf(1).ToString(),
            Port = MachinePorts.UsualFirst,
            Nodes = [],
            State = MachineState.Member,
            Key = KeyHash.Of(new PublicKey(key)),
        };
        FilesOf("a").SaveAuthority(Authority.Record.Certificate, Authority.Record.SealedKey);
        FilesOf("a").Install(Authority.Issue(_own, new PublicKey(key), null, Time.GetUtcNow()), _own.Key);
    }

    public static ClusterSecret Secret => ClusterSecret.FromKey(Key);

    public ShiftedClock Time { get; } = new();

    public FailingControl Control { get; }

    public MachineAuthority Authority { get; }

    public IPEndPoint Server => _own.EndPoint(_own.Port);

    public Invitations Invitations => new(Control, Secret, Time);

    public Admission Admission => AdmissionOf(Control);

    public async Task StartAsync()
    {
        await new MachineRecords(Control).TryAddAsync(_own, default);
        _endpoint = await ListenAsync(Server, "a");
    }

    /// <summary>A join port that shows the certificate of this machine.</summary>
    /// <param name="control">Its control plane, if that is not the cluster's.</param>
    public Task<IAsyncDisposable> ListenAsync(IPEndPoint endPoint, string machine, IControlPlane? control = null) =>
        JoinEndpoint.ListenAsync(endPoint, DirectoryOf(machine), AdmissionOf(control ?? Control), _audit, NullLoggerFactory.Instance);

    public MachineDirectory DirectoryOf(string machine) => new(Path.Combine(_control.Path, machine));

    public CertificateFiles FilesOf(string machine) => new(DirectoryOf(machine));

    public string SecretOf(string machine) => Path.Combine(_control.Path, machine, "secret");

    public async Task<JoinToken> InviteAsync(int machines = 2)
    {
        var token = JoinToken.Create(Authority.Record.Certificate);
        await Invitations.AddAsync(token, machines, default);
        return token;
    }

    public MachinePlace PlaceOf(string machine) => _places.TryGetValue(machine, out var known)
        ? known
        : _places[machine] = new MachinePlace(machine, AddressOf(_places.Count + 2), new(MachinePorts.UsualFirst));

    /// <summary>Gives another directory the address of a machine.</summary>
    public void SharePlace(string machine, string other) => _places[other] = PlaceOf(machine);

    /// <param name="name">The name that it asks for, if not that of its directory.</param>
    public Task<MachineIdentity> JoinAsync(
        string machine, JoinToken token, bool isWitness = false, string? name = null, TimeProvider? time = null, IPEndPoint? server = null, string etcd = "3.5.16") =>
        new Joiner(server ?? Server, token, PlaceOf(machine) with { Name = name ?? machine }, isWitness, time ?? Time) { Etcd = Version.Parse(etcd) }
            .RunAsync(new JoinDirectory(DirectoryOf(machine), SecretOf(machine)), default);

    /// <summary>All values of the control plane, with their versions.</summary>
    public async Task<string> DumpAsync() => string.Join('\n', (await _control.Control.ListAsync("", default)).Values);

    public async ValueTask DisposeAsync()
    {
        if (_endpoint is not null) await _endpoint.DisposeAsync();
        await _audit.DisposeAsync();
        Authority.Dispose();
        _control.Dispose();
    }

    private Admission AdmissionOf(IControlPlane control) => new(control, new MachineIdentity { Cluster = Secret.Cluster, Own = _own, Peers = [] }, Key, Authority, Time)
    {
        ReadEtcdVersionAsync = _ => Task.FromResult<Version?>(new Version(3, 5, 0)),
        ReadVolumesAsync = _ => Task.FromResult<IReadOnlyList<VolumeReport>>([]),
        PresencePatience = TimeSpan.Zero,
        OwnerPatience = TimeSpan.Zero,
    };

    /// <summary>Each machine has a loopback address of its own, which no other test uses.</summary>
    private IPAddress AddressOf(int host) => new([127, (byte)(_network / 256), (byte)(_network % 256), (byte)host]);
}

internal sealed class ShiftedClock : TimeProvider
{
    public TimeSpan Ahead { get; set; }

    public override DateTimeOffset GetUtcNow() => System.GetUtcNow() + Ahead;
}

/// <summary>Fails as if the process were killed just before or just after one of its writes.</summary>
internal sealed class FailingControl(IControlPlane control) : IControlPlane
{
    /// <summary>Counts down before and after each write. The call fails when it reaches 0.</summary>
    public int StepsLeft { get; set; } = -1;

    public ValueTask<ControlValue?> ReadAsync(string key, CancellationToken cancellation) => control.ReadAsync(key, cancellation);

    public ValueTask<ControlView> ListAsync(string prefix, CancellationToken cancellation) => control.ListAsync(prefix, cancellation);

    public ValueTask<ControlValue?> CompareAndSetAsync(string key, long expectedVersion, string json, CancellationToken cancellation) =>
        WriteAsync(() => control.CompareAndSetAsync(key, expectedVersion, json, cancellation));

    public ValueTask<bool> DeleteAsync(string key, long expectedVersion, CancellationToken cancellation) =>
        WriteAsync(() => control.DeleteAsync(key, expectedVersion, cancellation));

    public IAsyncEnumerable<ControlView> WatchAsync(string prefix, CancellationToken cancellation) => control.WatchAsync(prefix, cancellation);

    public ValueTask<IControlPresence?> AnnounceAsync(string key, string json, TimeSpan timeToLive, CancellationToken cancellation) =>
        control.AnnounceAsync(key, json, timeToLive, cancellation);

    private async ValueTask<T> WriteAsync<T>(Func<ValueTask<T>> write)
    {
        Step();
        var result = await write();
        Step();
        return result;
    }

    private void Step()
    {
        if (--StepsLeft == 0) throw new ControlPlaneException("killed");
    }
}
