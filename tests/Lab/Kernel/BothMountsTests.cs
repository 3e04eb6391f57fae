using System.Globalization;

namespace Gateway.Lab.Kernel;

/// <summary>One kernel that has the volume mounted over NFS and over SMB: its two clients know nothing of each other.</summary>
[TestFixture, Category("Lab")]
public sealed class BothMountsTests
{
    private const string Held = "held";
    private const string Refused = "EAGAIN";

    private static readonly TimeSpan Waits = TimeSpan.FromSeconds(1);

    // A kernel whose NLM request waits asks again by itself after 30 s.
    private static readonly TimeSpan CallBackMax = TimeSpan.FromSeconds(20);

    private LabDirectory _directory = null!;
    private LabNetwork _network = null!;
    private Nasgate _nasgate = null!;
    private HostProcess _gateway = null!;
    private LockingGuest _guest = null!;

    [OneTimeSetUp]
    public async Task BootAsync()
    {
        _directory = new LabDirectory();
        _network = new LabNetwork();
        _nasgate = new Nasgate(_network, _directory);
        _gateway = await _nasgate.UpAsync(_directory["data"], "--portmap", "--smb-port", "445");
        _guest = await LockingGuest.BootAsync(_network, _directory, await _nasgate.AddUserAsync("lab"));
        Assert.That(await _guest.RunAsync("grep -c ' cifs ' /proc/mounts"), Is.EqualTo("1\n"));
        await _guest.RunAsync("umask 0");
    }

    [OneTimeTearDown]
    public void Stop()
    {
        _guest.Dispose();
        _gateway.Dispose();
        _network.Dispose();
        _directory.Dispose();
    }

    [Test]
    public async Task ALockOverSmbHoldsOffNfs()
    {
        Assert.That(await _guest.LockAsync("s1", Smb("one fcntl write 0 10 try")), Is.EqualTo(Held));
        Assert.That(await _guest.LockAsync("s2", "one fcntl write 5 1 try"), Is.EqualTo(Refused));
        Assert.That(await _guest.LockAsync("s3", "one fcntl read 9 5 try"), Is.EqualTo(Refused));
        Assert.That(await _guest.LockAsync("s4", "one fcntl write 10 10 try"), Is.EqualTo(Held));
        await _guest.AskAsync("s5", "one fcntl write 0 5 wait");
        Assert.That(await _guest.StateAsync("s5", Waits), Is.Null, "it waits");
        await _guest.ReleaseAsync("s1");
        Assert.That(await _guest.StateAsync("s5", CallBackMax), Is.EqualTo(Held));
    }

    [Test]
    public async Task ALockOverNfsHoldsOffSmb()
    {
        Assert.That(await _guest.LockAsync("n1", "two fcntl write 0 10 try"), Is.EqualTo(Held));
        Assert.That(await _guest.LockAsync("n2", Smb("two fcntl write 5 1 try")), Is.EqualTo(Refused));
        Assert.That(await _guest.LockAsync("n3", Smb("two fcntl write 10 10 try")), Is.EqualTo(Held));
        await _guest.AskAsync("n4", Smb("two fcntl write 0 5 wait"));
        Assert.That(await _guest.StateAsync("n4", Waits), Is.Null, "it waits");
        await _guest.ReleaseAsync("n1");
        Assert.That(await _guest.StateAsync("n4", CallBackMax), Is.EqualTo(Held));
    }

    [Test]
    public async Task ALockThatTheSmbClientKeptToItselfHoldsOffNfs()
    {
        // Opened before, so that the lock is all that NFS asks for.
        await _guest.RunAsync("exec 7<>$share/three");
        Assert.That(await _guest.LockAsync("k1", Smb("three flock write 0 0 try")), Is.EqualTo(Held));
        Assert.That(await _guest.RunAsync("flock -x -n 7 && echo held || echo refused"), Is.EqualTo("refused\n"));
        await _guest.ReleaseAsync("k1");
        Assert.That(await _guest.RunAsync("flock -x -w 20 7 && echo held || echo refused"), Is.EqualTo("held\n"));
        await _guest.RunAsync("exec 7<&-");
    }

    [Test]
    public async Task WhatTheSmbClientHasNotSentYetNfsReads()
    {
        var read = await _guest.RunAsync($"exec 8<>{Smb("late")}; echo written >&8; cat $share/late; exec 8<&-");
        Assert.That(read, Is.EqualTo("written\n"));
    }

    [Test]
    public async Task WhatTheSmbClientKeepsIsReadAnewAfterNfsWrote()
    {
        await _guest.RunAsync("echo before > $share/kept");
        Assert.That(await _guest.RunAsync($"exec 8<{Smb("kept")}; cat <&8"), Is.EqualTo("before\n"));
        await _guest.RunAsync("echo after! > $share/kept");
        Assert.That(await _guest.RunAsync($"cat {Smb("kept")}; exec 8<&-"), Is.EqualTo("after!\n"));
    }

    [Test]
    public async Task WhatNfsRemovesStaysReadableToWhoHasItOpenOverSmb()
    {
        await _guest.RunAsync("echo content > $share/gone");
        await _guest.RunAsync($"exec 8<{Smb("gone")}; rm $share/gone");
        Assert.That(await _guest.RunAsync("cat <&8; exec 8<&-"), Is.EqualTo("content\n"));
        Assert.That(await _guest.RunAsync($"cat {Smb("gone")} || echo none"), Does.EndWith("none\n"));
    }

    /// <summary>The old file is open for writing only: Linux looks a name up through any readable handle that it has for it.</summary>
    [Test]
    public async Task ANameThatNfsGaveToAnotherFileLeadsThereOverSmb([Values] bool keepsOld)
    {
        var name = $"replaced-{keepsOld}";
        await _guest.RunAsync($"echo old > $share/{name}; echo new > $share/next; exec 8>>{Smb(name)}");
        if (keepsOld) await _guest.RunAsync($"mv $share/{name} $share/{name}.1");
        await _guest.RunAsync($"mv $share/next $share/{name}");

        Assert.That(await _guest.RunAsync($"cat {Smb(name)} 2>&1"), Is.EqualTo("new\n"));
        Assert.That(await _guest.RunAsync($"echo more 2>&1 >> {Smb(name)}; exec 8>&-; cat $share/{name}"), Is.EqualTo("new\nmore\n"));
    }

    [Test]
    public async Task ThePastIsTheSameOverBoth()
    {
        var (code, output) = await _nasgate.RunAsync("history", "on");
        Assert.That(code, Is.Zero, output);
        await _guest.RunAsync("mkdir $share/was; cp -r /etc/default $share/was/gone; chmod -R a+rX $share/was; echo first > $share/was/plan; ln -s plan $share/was/link");
        await Task.Delay(TimeSpan.FromSeconds(1.1));
        var then = TimeProvider.System.GetUtcNow();
        await Task.Delay(TimeSpan.FromSeconds(1.1));
        await _guest.RunAsync("echo second > $share/was/plan; rm -r $share/was/gone");

        var past = $"was/.snapshots/{then:yyyy-MM-ddTHH.mm.ss}Z";
        Assert.That(await _guest.RunAsync($"diff -r $share/{past} {Smb(past)} 2>&1 && cat {Smb(past)}/plan"), Is.EqualTo("first\n"));
        const string Gone = "was/.snapshots/deleted/gone";
        Assert.That(await _guest.RunAsync($"diff -r /etc/default {Smb(Gone)} 2>&1 && diff -r $share/{Gone} {Smb(Gone)} 2>&1 && echo same"), Is.EqualTo("same\n"));
        Assert.That(await _guest.RunAsync($"cat {Smb("was/plan")}; ls {Smb("was")}"), Is.EqualTo("second\nlink\nplan\n"));
        Assert.That(await _guest.RunAsync($"echo x 2>&1 > {Smb(past)}/plan || cat {Smb(past)}/plan"), Does.EndWith("first\n"));

        // The kernel sends the time with each name.
        var options = $"credentials=$LAB_CREDENTIALS,vers=3.1.1,snapshot=@GMT-{then:yyyy.MM.dd-HH.mm.ss}";
        var mounted = await _guest.RunAsync(
            $"mkdir -p /mnt/past; mount -t cifs //{LabNetwork.HostAddress}/files /mnt/past -o {options} 2>&1"
            + $" && diff -r $share/{past} /mnt/past/was 2>&1 && cat /mnt/past/was/plan; umount /mnt/past");
        Assert.That(mounted, Is.EqualTo("first\n"));
    }

    [TestCase("Anna Schmidt"), TestCase("anna.müller"), TestCase("o'neil"), TestCase("user@example.org")]
    public async Task PeopleMountByTheirNames(string name)
    {
        var user = await _nasgate.AddUserAsync(name);
        const string Share = $"//{LabNetwork.HostAddress}/files";
        await _guest.RunAsync("mkdir -p /mnt/other");
        foreach (var written in new[] { name, $"FILES\\{name}", name.ToUpperInvariant() })
        {
            // The guest's kernel was built for ISO 8859-1.
            var options = $"credentials={user.WrittenAs(written).CredentialsFile},iocharset=utf8";
            var mounted = await _guest.RunAsync(
                $"mount -t cifs {Share} /mnt/other -o \"{options}\" && umount /mnt/other && echo mounted");
            Assert.That(mounted, Is.EqualTo("mounted\n"), written);
        }
    }

    [Test]
    public async Task ATimeThatWasSetOverSmbDoesNotHideAWriteOverNfsFromRsync()
    {
        await _guest.RunAsync($"echo old > {Smb("dated")}; exec 8<{Smb("dated")}; touch -d 2020-01-01 {Smb("dated")}; rsync -a $share/dated /tmp/");
        Assert.That(await _guest.RunAsync("date -r /tmp/dated +%Y"), Is.EqualTo("2020\n"));
        await _guest.RunAsync("echo new | dd of=$share/dated conv=notrunc,fsync status=none; exec 8<&-");
        Assert.That(await _guest.RunAsync("rsync -a $share/dated /tmp/; cat /tmp/dated"), Is.EqualTo("new\n"));
    }

    /// <summary>The names are long, so that the listing takes several requests. Moving away and back is generic/736 of xfstests.</summary>
    [Test]
    public async Task AListingEndsWhenEachFileIsSavedByRename([Values] bool isSmb, [Values] bool movesAway)
    {
        var (count, name) = (isSmb ? 300 : 1000, $"saved-{isSmb}-{movesAway}");
        var first = movesAway ? """rename $f, "tmp" or die $!""" : """open my $t, ">", "tmp" or die $!; close $t""";
        await _guest.RunAsync($$"""mkdir $share/{{name}}; (cd $share/{{name}} && seq -f %0200g {{count}} | xargs touch)""");
        var listed = await _guest.RunAsync(
            $$"""perl -e 'chdir shift or die; opendir D, "."; while ($n < {{4 * count}} and defined($f = readdir D)) { next if length $f < 200; $n++; $s{$f} = 1;"""
            + $$""" {{first}}; rename "tmp", $f or die $! } print $n, " ", scalar keys %s' {{(isSmb ? Smb(name) : $"$share/{name}")}} 2>&1""");

        Assert.That(listed, Does.EndWith($" {count}"), "each file");
        Assert.That(int.Parse(listed.Split(' ')[0], CultureInfo.InvariantCulture), Is.InRange(count, movesAway ? 2 * count : count));
    }

    [Test]
    public async Task PreallocationOverSmbIsHonest()
    {
        Assert.That(await _guest.RunAsync($"fallocate -l 1P {Smb("huge")} 2>&1"), Does.Contain("No space left on device"));
        await _guest.RunAsync($"fallocate -l 1M {Smb("fits")}");

        // The kernel closes a leased file seconds later, and keeps its own count of blocks until then, even for stat --cached=never.
        Assert.That(await _guest.RunAsync("uncached stat -c '%s %b' fits"), Is.EqualTo("1048576 2048\n"));
        Assert.That(await _guest.RunAsync($"truncate -s 1P {Smb("holes")} 2>&1; stat -c %s {Smb("holes")}; rm {Smb("holes")}"), Is.EqualTo($"{1L << 50}\n"));
    }

    private static string Smb(string path) => $"{LockingGuest.SmbMount}/{path}";
}
