using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Etcd;
using Gateway.EtcdServer;
using Gateway.Replication.Control;
using Microsoft.Extensions.Logging;

namespace Gateway.Tests.Cluster.Machines.Etcd;

/// <summary>Machines named a, b, c… that have nothing but their managed etcd, each at its own loopback address.</summary>
internal sealed class EtcdMachines : IAsyncDisposable, ILoggerFactory
{
    private readonly string _root = Directory.CreateTempSubdirectory("nasgate-machines-").FullName;
    private readonly Dictionary<string, ManagedEtcd> _running = [];
    private readonly Dictionary<string, EtcdSite> _sites = [];
    private readonly X509Certificate2 _authority;
    private readonly int _port;

    public EtcdMachines()
    {
        do _port = FreePort.Find() - 1;
        while (FreePort.Find() != _port + 2);

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=authority", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        _authority = request.CreateSelfSigned(Time.GetUtcNow().AddDays(-2), Time.GetUtcNow().AddDays(2));
    }

    public Guid Cluster { get; } = new(RandomNumberGenerator.GetBytes(16));

    public Calendar Time { get; } = new();

    public long QuotaBytes { get; init; } = 64 << 20;

    public ConcurrentQueue<string> Lines { get; } = new();

    public ManagedEtcd this[string name] => _running[name];

    public static async Task<EtcdMachines> ThreeAsync()
    {
        var machines = new EtcdMachines();
        await machines.FoundAsync("a");
        await machines.JoinAsync("b");
        await machines.JoinAsync("c");
        foreach (var name in new[] { "a", "b", "c" }) await machines.UntilPlacesAsync(name, "ABC");
        return machines;
    }

    /// <summary>Gives a machine an etcd that reports this version.</summary>
    /// <param name="run">Lines of a shell script that take the place of the installed etcd.</param>
    public void ReplaceProgram(string name, Version version, string? run = null)
    {
        var (text, next) = (StandInOf(name) + ".txt", StandInOf(name) + ".new");
        File.WriteAllText(text, $"""
            #!/bin/sh
            [ "$1" != --version ] || exec echo 'etcd Version: {version}'
            {run ?? $"exec '{EtcdProgram.Find().File}' \"$@\""}
            """);

        // Another process writes it. A child that this one forks meanwhile would keep it open, and then it could not be run.
        using (var install = Process.Start("install", [text, next])) install.WaitForExit();
        File.Move(next, StandInOf(name), overwrite: true);
    }

    /// <summary>Reads the database of a running member. It has locked the file, which cp ignores. A torn copy throws.</summary>
    public async Task<T> ReadCopyAsync<T>(string name, Func<string, T> read)
    {
        var copy = Path.Combine(Site(name).Directory.Root, "copy");
        using var process = Process.Start("cp", [EtcdFiles.DatabaseIn(Site(name).Files.Data), copy]);
        await process.WaitForExitAsync();
        return read(copy);
    }

    /// <summary>Creates the machine's directory at the first call.</summary>
    public EtcdSite Site(string name)
    {
        if (_sites.TryGetValue(name, out var known)) return known;

        var own = new MachineRecord
        {
            Name = name,
            Address = string.Create(CultureInfo.InvariantCulture, $"127.0.7.{name[0] - 'a' + 1}"),
            Port = _port,
            Nodes = [new MachineNode(name, 0)],
            State = MachineState.Member,
            Key = name,
        };
        var identity = new MachineIdentity { Cluster = Cluster, Own = own, Peers = [.. _sites.Values.Select(site => site.Identity.Own)] };
        var site = _sites[name] = new EtcdSite(new MachineDirectory(Path.Combine(_root, name)), identity, new BackgroundLoops(Time))
        {
            QuotaBytes = QuotaBytes,
            FindProgram = () => EtcdProgram.Find(variable =>
                variable == EtcdProgram.Variable && File.Exists(StandInOf(name)) ? StandInOf(name) : Environment.GetEnvironmentVariable(variable)),
        };
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        site.Directory.Replace(site.Directory.KeyFile, key.ExportPkcs8PrivateKeyPem());
        site.Directory.Replace(site.Directory.AuthorityFile, _authority.ExportCertificatePem());
        Renew(name);
        Revoke(name);
        return site;
    }

    /// <summary>Replaces the machine's certificate, and returns the serial number of the new one.</summary>
    public byte[] Renew(string name)
    {
        var site = Site(name);
        using var key = ECDsa.Create();
        key.ImportFromPem(File.ReadAllText(site.Directory.KeyFile));
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Parse(site.Identity.Own.Address));
        request.CertificateExtensions.Add(names.Build());
        byte[] serial = [1, .. RandomNumberGenerator.GetBytes(8)];
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = request.Create(_authority, now.AddDays(-1), now.AddDays(1), serial);
        site.Directory.Replace(site.Directory.CertificateFile, certificate.ExportCertificatePem());
        return serial;
    }

    /// <summary>Replaces the revocation list of one machine.</summary>
    public void Revoke(string at, params byte[][] serials)
    {
        var list = new CertificateRevocationListBuilder();
        foreach (var serial in serials) list.AddEntry(serial);
        var bytes = list.Build(_authority, 1, Time.GetUtcNow().AddDays(1), HashAlgorithmName.SHA256);
        File.WriteAllBytes(Site(at).Directory.RevocationFile, bytes);
    }

    public async Task FoundAsync(string name, Func<IControlPlane, Task>? fill = null) => _running[name] = await ManagedEtcd.FoundAsync(
        Site(name),
        async (plane, stop) =>
        {
            await new MachineRecords(plane).TryAddAsync(Site(name).Identity.Own, stop);
            await (fill?.Invoke(plane) ?? Task.CompletedTask);
        },
        this,
        default);

    public async Task JoinAsync(string name, string through = "a")
    {
        var own = Site(name).Identity.Own;
        await UntilAsync(async () => !await new MachineRecords(this[through].Plane).TryAddAsync(own, default));
        await StartAsync(name);
    }

    public async Task StartAsync(params string[] names)
    {
        var started = await Task.WhenAll(names.Select(name => ManagedEtcd.StartAsync(Site(name), this, default)));
        foreach (var (name, etcd) in names.Zip(started)) _running[name] = etcd;
    }

    public async Task StopAsync(params string[] names)
    {
        await Task.WhenAll(names.Select(name => _running[name].DisposeAsync().AsTask()));
        foreach (var name in names) _running.Remove(name);
    }

    /// <summary>The process of the machine's member.</summary>
    public Process Child(string name) => Process.GetProcessesByName("etcd").Single(process =>
    {
        try
        {
            return File.ReadAllText($"/proc/{process.Id}/cmdline").Contains(Site(name).Files.Data, StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return false;
        }
    });

    public Task ChangeAsync(string through, string name, Func<MachineRecord, MachineRecord> change) =>
        UntilAsync(async () => await new MachineRecords(this[through].Plane).ChangeAsync(name, change, default) is not null);

    /// <summary>Sets a value, whatever it was.</summary>
    public Task PutAsync(string through, string key, string json) => UntilAsync(async () =>
    {
        var plane = this[through].Plane;
        return await plane.CompareAndSetAsync(key, (await plane.ReadAsync(key, default))?.Version ?? 0, json, default) is not null;
    });

    /// <param name="places">Voters in upper case, the learner in lower case; all must be healthy.</param>
    public Task UntilPlacesAsync(string at, string places) => UntilAsync(() => Task.FromResult(
        this[at].Report is { HasQuorum: true } report && places == string.Concat(report.Places
            .OrderBy(place => place.Machine, StringComparer.Ordinal)
            .Select(place => !place.IsHealthy ? "?" : place.Role == EtcdRole.Voter ? place.Machine.ToUpperInvariant() : place.Machine))));

    /// <summary>A call that fails during an election is repeated.</summary>
    public async Task UntilAsync(Func<Task<bool>> holds)
    {
        var began = Time.GetTimestamp();
        while (true)
        {
            try
            {
                if (await holds()) return;
            }
            catch (ControlPlaneException error)
            {
                Lines.Enqueue(error.Message);
            }

            if (Time.GetElapsedTime(began) > TimeSpan.FromSeconds(90))
                Assert.Fail(string.Join('\n', [.. Lines.TakeLast(60), .. _running.Values.SelectMany(etcd => etcd.Report.Places)]));
            await Task.Delay(25);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync([.. _running.Keys]);
        _authority.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    ILogger ILoggerFactory.CreateLogger(string categoryName) => new Recorder(Lines);

    void ILoggerFactory.AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    void IDisposable.Dispose() => throw new NotSupportedException();

    private string StandInOf(string name) => Path.Combine(_root, $"{name}-etcd");

    /// <summary>Real timers, and a date that can be moved.</summary>
    internal sealed class Calendar : TimeProvider
    {
        public TimeSpan Offset { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Offset;
    }

    private sealed class Recorder(ConcurrentQueue<string> lines) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            var line = formatter(state, exception);
            if (!line.StartsWith("etcd: ", StringComparison.Ordinal)) lines.Enqueue($"{TimeProvider.System.GetUtcNow():mm:ss.fff} {line}");
        }
    }
}
