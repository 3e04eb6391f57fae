using System.Diagnostics;
using System.Net;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;

namespace Gateway.Lab.Faults;

/// <summary>The data disk of a joined machine hangs or fails, while its process and its network go on.</summary>
[TestFixture, Category("Faults")]
public sealed class FailingDiskTests
{
    private readonly List<string> _acknowledged = [];
    private LabMachines _machines = null!;
    private uint _calls;

    [SetUp]
    public async Task StartAsync()
    {
        _machines = new LabMachines();
        _acknowledged.Clear();
        foreach (var machine in (int[])[1, 2, 3])
        {
            if (!_machines.Directory.TryMountSmall(LabMachines.NameOf(machine), 1500, "ext4")) Assert.Ignore("This test needs loop devices.");
            Directory.Delete(Path.Combine(_machines.DataOf(machine), "lost+found"));
        }

        await _machines.CreateAsync();
    }

    [TearDown]
    public void Stop() => _machines.Dispose();

    [Test]
    public async Task An_owner_whose_disk_hangs_leaves_the_volume_and_stands_by_after_the_thaw()
    {
        var owner = await _machines.OwnerAsync();
        var (second, third) = ((owner % 3) + 1, ((owner + 1) % 3) + 1);

        // As the preferred gateway, it would get the volume back by itself.
        await _machines.RunAsync(owner, "volume", "move", "files", "--to", LabMachines.NameOf(owner));
        await WriteAsync();
        await WhileFrozenAsync(owner, async () =>
        {
            await WriteAsync();

            // Changes go on in the write buffers until the probe of the disk has noticed.
            var next = owner;
            Assert.That(await Poll.UntilAsync(async () => (next = await _machines.OwnerAsync()) != owner, LabMachines.StepMax), Is.True, () => _machines.Tails);
            await _machines.AwaitAlertAsync(second, $"{_machines.DataOf(owner)} hangs");
            await _machines.RunAsync(second, "volume", "move", "files", "--to", LabMachines.NameOf(next == second ? third : second));
            await WriteAsync();
            Assert.That(await _machines.RunAsync(owner, "disk", "list"), Does.Contain("failed: it hangs"));
            TestContext.Out.WriteLine(await _machines.RunAsync(second, "machine", "list"));
        });

        await _machines.SettleAsync(1, 2, 3);
        await _machines.AwaitAsync(owner, ["status"], status => status.GetProperty("volumes")[0].GetProperty("role").GetString() == "standby");
        await _machines.AwaitNoAlertAsync(second, "DiskFails");
        await _machines.MoveAsync("files", owner);
        await WriteAsync();

        // Without a client, only the probe can notice. The move has begun by then, and hangs too.
        await WhileFrozenAsync(owner, async () =>
        {
            await _machines.TryAsync(second, "volume", "move", "files", "--to", LabMachines.NameOf(second));
            await WriteAsync();
        });
        await _machines.SettleAsync(1, 2, 3);
        await _machines.MoveAsync("files", owner);
        await WriteAsync();
        AssertNothingIsLost();
        await _machines.RunAsync(owner, "verify");
    }

    [Test]
    public async Task An_owner_whose_disk_fails_says_so_and_logs_it_once()
    {
        var owner = await _machines.OwnerAsync();
        await WriteAsync();

        // EXT4_IOC_SHUTDOWN: from now on, each call gets EIO.
        HostCommand.Run(
            "perl", "-e", "open(my $d, '<', $ARGV[0]) or die; my $how = pack('L', 2); ioctl($d, 0x8004587d, $how) or die $!", _machines.DataOf(owner));
        await WriteAsync();
        Assert.That(await Poll.UntilAsync(async () => await _machines.OwnerAsync() != owner, LabMachines.StepMax), Is.True, () => _machines.Tails);
        for (var file = 0; file < 15; file++)
        {
            await WriteAsync();
            await Task.Delay(TimeSpan.FromSeconds(1));
        }

        // By now its own etcd is gone, and it has had to connect to another without the file of its certificate.
        await _machines.AwaitAlertAsync((owner % 3) + 1, $"{_machines.DataOf(owner)} cannot be written: Input/output error");
        AssertNothingIsLost();
        var errors = _machines[owner].Lines.Select(line => line.Split(' ', 2)).Where(line => line is [_, ['E', 'R', 'R', ..] or ['F', 'T', 'L', ..]]);
        Assert.That(errors.CountBy(line => line[1]).Where(error => error.Value > 2), Is.Empty);
    }

    // Large enough for a slice.
    private static byte[] ContentOf(string name) => [.. Enumerable.Repeat(System.Text.Encoding.ASCII.GetBytes(name), 10_000).SelectMany(part => part)];

    private async Task WhileFrozenAsync(int machine, Func<Task> steps)
    {
        HostCommand.Run("fsfreeze", "-f", _machines.DataOf(machine));
        try
        {
            await steps();
        }
        finally
        {
            HostCommand.Run("fsfreeze", "-u", _machines.DataOf(machine));
        }
    }

    private NfsShare Mount(TimeSpan replyMax) => _machines.Network.Enter(() => NfsShare.Mount(
        new IPEndPoint(IPAddress.Parse(LabMachines.ServiceAddress), Nasgate.NfsPort), Nasgate.NfsPort, "/files", _calls += 0x1000, replyMax: replyMax));

    private async Task WriteAsync()
    {
        var began = Stopwatch.GetTimestamp();
        Assert.That(await Poll.UntilAsync(TryWrite, LabMachines.StepMax), Is.True, () => _machines.Tails);
        if (Stopwatch.GetElapsedTime(began) is { TotalSeconds: > 1 } wait) TestContext.Out.WriteLine($"A write took {wait.TotalSeconds:F1} s.");
    }

    private bool TryWrite()
    {
        try
        {
            using var share = Mount(TimeSpan.FromSeconds(2));
            var name = $"file{_calls}";
            if (share.Create(share.Root, name) is not { Status: Nfs3Status.Ok, Handle: { } file }) return false;
            if (share.Write(file, 0, ContentOf(name), Nfs3Stability.FileSync).Status != Nfs3Status.Ok) return false;

            _acknowledged.Add(name);
            return true;
        }
        catch (Exception error) when (error is IOException or System.Net.Sockets.SocketException)
        {
            return false;
        }
    }

    private void AssertNothingIsLost()
    {
        using var share = Mount(LabMachines.StepMax);
        foreach (var name in _acknowledged)
            Assert.That(share.Read(share.Lookup(share.Root, name).Handle, 0, 1 << 20).Content.SequenceEqual(ContentOf(name)), Is.True, name);
    }
}
