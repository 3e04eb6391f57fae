using System.Diagnostics;
using System.Globalization;
using System.Net;
using Gateway.Lab.Life.World;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;

namespace Gateway.Lab.Life.Clients;

/// <summary>The users of the drive: a writer over NFS, one over SMB, and a reader who compares the drive with their <see cref="Ledger"/>.</summary>
internal sealed class Office : IDisposable
{
    /// <summary>How long the drive may pause. It is far above every promise, because the machines of the test share busy processors.</summary>
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(90);

    private const uint DirectoryMode = 0x1FF;
    private const int ChangesOfProgress = 3;

    private readonly Writer[] _writers;
    private readonly NfsDrive _reader;
    private readonly LabNetwork _network;
    private readonly IPEndPoint _smb;
    private readonly SmbUser _user;
    private readonly NfsDrive[] _crowd;
    private readonly Func<Nfs4Drive> _mountCloner;

    public Office(LabNetwork network, SmbUser user, int seed)
    {
        var address = IPAddress.Parse(Site.ServiceAddress);
        (_network, _user, _smb) = (network, user, new IPEndPoint(address, SmbTarget.Port));
        var nfs = new IPEndPoint(address, Nasgate.NfsPort);
        using var share = network.Enter(() => NfsShare.Mount(nfs, Nasgate.NfsPort, "/files", 1));
        foreach (var name in (string[])["nfs", "smb"]) Assert.That(share.MkDir(share.Root, name, DirectoryMode).Status, Is.EqualTo(Nfs3Status.Ok));
        _reader = new NfsDrive(network, nfs, share.Root, 0x1000_0000);
        _crowd = [.. Enumerable.Range(3, 12).Select(number => new NfsDrive(network, nfs, share.Root, (uint)number << 28))];
        var root = share.Root;
        _mountCloner = () => new Nfs4Drive(network, nfs, root, minorVersion: 2, client: "cloner");
        Nfs = new MixedNfsDrive(
            new NfsDrive(network, nfs, share.Root, 0x2000_0000), [new(network, nfs, share.Root, minorVersion: 1), new(network, nfs, share.Root, minorVersion: 2)]);
        _writers =
        [
            new Writer("nfs", Nfs, seed + 1),
            new Writer("smb", new SmbDrive(network, _smb, user.Name, user.Password), seed + 2),
        ];
        Ledger = new Ledger(_writers);
    }

    public Ledger Ledger { get; }

    /// <summary>The drive of the writer over NFS.</summary>
    public MixedNfsDrive Nfs { get; }

    public IReadOnlyList<Writer> Writers => _writers;

    public int Acknowledged => _writers.Sum(writer => writer.Acknowledged);

    /// <summary>Waits until each writer has made some more changes.</summary>
    /// <exception cref="FindingException">One does not.</exception>
    public async Task GoOnAsync()
    {
        if (!await GoesOnAsync(PauseMax)) throw new FindingException($"The writers did not go on within {PauseMax.TotalSeconds} s.");
    }

    /// <summary>The same, for times in which the drive may stop.</summary>
    public async Task<bool> GoesOnAsync(TimeSpan within)
    {
        var wanted = _writers.Select(writer => (Writer: writer, Count: writer.Acknowledged + ChangesOfProgress)).ToList();
        var goesOn = await Poll.UntilAsync(() => wanted.TrueForAll(one => one.Writer.Error is not null || one.Writer.Acknowledged >= one.Count), within);
        ThrowIfAWriterHasEnded();
        return goesOn;
    }

    /// <summary>Lets this much time pass, in which the writers must go on.</summary>
    public async Task WorkAsync(TimeSpan duration)
    {
        var started = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(started) < duration) await GoOnAsync();
    }

    /// <summary>Runs something while no writer is in a call, so that the ledger is exact.</summary>
    public async Task WhileIdleAsync(Func<Task> action)
    {
        foreach (var writer in _writers)
        {
            if (!await writer.HoldAsync(PauseMax)) throw new FindingException($"A call of the writer in {writer.Directory} does not end.");
        }

        ThrowIfAWriterHasEnded();
        await action();
        foreach (var writer in _writers) writer.Release();
    }

    /// <summary>Reads the present, the snapshots and the history. The writers must be idle.</summary>
    /// <exception cref="FindingException">Something is not as acknowledged.</exception>
    public async Task CompareAsync()
    {
        var wrong = await WithDriveAsync(stop => Ledger.Compare(_reader, stop));
        if (wrong.Count > 0) throw new FindingException($"The drive differs from the ledger in {wrong.Count} places:\n{string.Join('\n', wrong.Take(20))}");
    }

    /// <summary>Enters the current second in the ledger, and waits for its end. The writers must be idle.</summary>
    public async Task RememberSecondAsync() => Ledger.AddSecond(await PassSecondAsync());

    /// <summary>Waits until the next second has ended, and returns it as commands and <c>.snapshots</c> name it.</summary>
    public static async Task<string> PassSecondAsync()
    {
        var second = DateTimeOffset.FromUnixTimeSeconds(TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() + 1);
        await Poll.UntilAsync(() => TimeProvider.System.GetUtcNow() > second.AddSeconds(1), PauseMax);
        return second.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
    }

    /// <summary>Writes a file outside the ledger, of this size or half of what <c>df</c> shows.</summary>
    public async Task StoreAsync(string name, int mebibytes)
    {
        var block = new byte[1 << 20];
        new Random(mebibytes).NextBytes(block);
        var bytes = Math.Min((long)mebibytes << 20, await WithDriveAsync(_reader.AvailableBytes) / 2);
        for (long offset = 0; offset < bytes; offset += block.Length) await WithDriveAsync(stop => _reader.Write(name, offset, block, stop));
    }

    /// <summary>Makes so many calls outside the ledger, from many clients at once.</summary>
    public Task CrowdAsync(int calls, Action<NfsDrive, int, CancellationToken> call) => Task.WhenAll(_crowd.Select(async (drive, first) =>
    {
        for (var number = first; number < calls; number += _crowd.Length) await WithDriveAsync(stop => call(drive, number, stop));
    }));

    /// <summary>Runs something while SMB clients create and delete files without a pause. The next comparison finds any that has stayed.</summary>
    public async Task WhileDeletingAsync(Func<Task> action)
    {
        var running = Task.Run(action);
        await Task.WhenAll([running, .. Enumerable.Range(0, 8).Select(DeleteAsync)]);

        async Task DeleteAsync(int client)
        {
            using var drive = new SmbDrive(_network, _smb, _user.Name, _user.Password);
            for (var number = 0; !running.IsCompleted; number++)
            {
                var path = $"smb/deleted-{client}-{number}";
                await WithDriveAsync(stop => drive.Write(path, 0, new byte[1], stop));
                await WithDriveAsync(stop => drive.Remove(path, stop));
            }
        }
    }

    /// <summary>Clones a file outside the ledger from a new mount, which no earlier restore has outdated. Returns the content of the clone.</summary>
    public Task<byte[]> CloneAsync(string from, string to) => WithDriveAsync(stop =>
    {
        using var drive = _mountCloner();
        drive.Clone(from, to, stop);
        return drive.Read(to, stop);
    });

    /// <summary>Clones a file to one name after the other. A client that has given up does not repeat its last request.</summary>
    public Task CloneEachAsync(string from, IEnumerable<string> targets, CancellationToken giveUp) => WithDriveAsync(stop =>
    {
        using var drive = _mountCloner();
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, giveUp);
        try
        {
            foreach (var target in targets) drive.Clone(from, target, either.Token);
        }
        catch (OperationCanceledException) when (giveUp.IsCancellationRequested)
        {
            // The caller checks what the request has left.
        }
    });

    public Task WriteImagesAsync() => WhileIdleAsync(() => Task.WhenAll(_writers.Select(writer => WithDriveAsync(writer.WriteImage))));

    /// <summary>Makes a call in a new session. Returns why it was refused, or null.</summary>
    public Task<string?> TryAsync(string user, string password, string share, Action<SmbDrive, CancellationToken> call) => WithDriveAsync(stop =>
    {
        using var drive = new SmbDrive(_network, _smb, user, password, share);
        try
        {
            call(drive, stop);
            return null;
        }
        catch (DriveException refusal)
        {
            return refusal.Message;
        }
    });

    public Task RemoveAsync(string name) => WithDriveAsync(stop => _reader.Remove(name, stop));

    public void Dispose()
    {
        foreach (var writer in _writers) writer.Dispose();
        foreach (var drive in _crowd) drive.Dispose();
        _reader.Dispose();
    }

    private static Task<bool> WithDriveAsync(Action<CancellationToken> call) => WithDriveAsync(stop =>
    {
        call(stop);
        return true;
    });

    private static async Task<T> WithDriveAsync<T>(Func<CancellationToken, T> call)
    {
        using var limit = new CancellationTokenSource(PauseMax);
        try
        {
            return await Task.Run(() => call(limit.Token));
        }
        catch (OperationCanceledException)
        {
            throw new FindingException($"A call did not end within {PauseMax.TotalSeconds} s.");
        }
        catch (DriveException error)
        {
            throw new FindingException(error.Message);
        }
    }

    private void ThrowIfAWriterHasEnded()
    {
        if (_writers.Select(writer => writer.Error).OfType<string>().FirstOrDefault() is { } error) throw new FindingException($"A writer has met: {error}");
    }
}
