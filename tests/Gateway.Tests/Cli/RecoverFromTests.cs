using Gateway.Protocol.Nfs3;
using Gateway.Replication.Quorum;

namespace Gateway.Tests.Cli;

/// <summary><c>up</c> loses two of its three nodes.</summary>
[Category("Slow")]
public sealed class RecoverFromTests : DisasterFixture
{
    [Test]
    public async Task The_last_node_fills_the_others_again([Values] bool witness)
    {
        await using (Up(witness))
        {
            await WriteFilesAsync();
            await AwaitAllCopiesAsync();
        }

        Move("node1", "lost");
        Move("node2", "survivor");
        if (witness) Assert.That(await RunAsync(ExitCode.Failure, "recover --from node3 --yes"), Does.Contain("node3 is a witness"));
        Move("survivor", "node2");
        Lose("node3");
        await using (Up(witness))
        {
            var waiting = await AwaitStatusAsync(volume => volume.Waits.Contains("nasgate recover", StringComparison.Ordinal));
            Assert.That(waiting.Nodes.Where(node => node.Id != "node2").Select(node => node.State), Is.All.EqualTo("down"));
        }

        var files = ListFiles();
        Assert.That(await RunAsync(ExitCode.Failure, "recover"), Does.Contain("a majority of node1, node2, node3").And.Contain("--from node2"));
        Assert.That(await RunAsync(ExitCode.Failure, "recover --from node1"), Does.Contain("node1 has no copy"));
        Assert.That(await RunAsync(ExitCode.Usage, "recover --from node2", "yes\n"), Does.Contain("Later changes"));
        Assert.That(ListFiles(), Is.EqualTo(files));

        Assert.That(await RunAsync(ExitCode.Success, "recover --from node2", "files\n"), Does.Contain("All file content"));

        await using var again = Up(witness);
        await CompareFilesAsync();
        var filled = await AwaitAllCopiesAsync();
        Assert.That(filled.Epoch, Is.GreaterThan(RecoveryEra.Step));
        await CallAsync("verify");
    }

    [Test]
    public async Task Nodes_that_were_ahead_are_neither_admitted_nor_changed_when_they_return()
    {
        await using (Up())
        {
            await WriteFilesAsync();
            await AwaitAllCopiesAsync();
        }

        // The old copy of node1 misses what follows.
        Move("node1", "behind");
        await using (Up())
        {
            using var share = await MountAsync();
            Assert.That(share.Create(share.Root, "later").Status, Is.EqualTo(Nfs3Status.Ok));
        }

        Lose("node1");
        Move("behind", "node1");
        Move("node2", "away2");
        Move("node3", "away3");
        await RunAsync(ExitCode.Success, "recover --from node1 --yes");
        Move("away2", "node2");
        Move("away3", "node3");

        await using (Up())
        {
            await CompareFilesAsync();
            using var share = await MountAsync();
            Assert.That(share.Lookup(share.Root, "later").Status, Is.EqualTo(Nfs3Status.NoEntry));
            Assert.That(share.Create(share.Root, "afterwards").Status, Is.EqualTo(Nfs3Status.Ok));
            await AwaitStatusAsync(volume => volume.Change?.Reason.Contains("before the recovery", StringComparison.Ordinal) == true);
        }

        // The old nodes are a majority of the old members, and still do not win.
        Lose("gateway");
        Assert.That(await RunAsync(ExitCode.Success, "recover"), Does.Contain("with the nodes node1."));
        await RunAsync(ExitCode.Success, $"extract {Data}/node2 {Data}/out");
        Assert.That(Directory.GetFiles($"{Data}/out").Select(Path.GetFileName), Does.Contain("later").And.Not.Contain("afterwards"));
    }

    [Test]
    public async Task Rot_in_the_last_flush_costs_only_the_damaged_block()
    {
        var (content, crashed) = (Content("rot", 400_000), new byte[1 << 19]);
        await using (Up())
        {
            using var share = await MountAsync();
            share.Write(share.Create(share.Root, "rot").Handle!.Value, 0, content, Nfs3Stability.FileSync);
            await AwaitAllCopiesAsync();

            // As after a power failure: the segment has no end mark.
            using var open = File.OpenHandle(Segment(), share: FileShare.ReadWrite);
            RandomAccess.Read(open, crashed, 0);
        }

        var length = new FileInfo(Segment()).Length;
        crashed[4096 + content.Length - 1] ^= 1;
        await File.WriteAllBytesAsync(Segment(), crashed);
        using (var file = File.OpenHandle(Segment(), access: FileAccess.Write)) RandomAccess.SetLength(file, length);
        Lose("node2");
        Lose("node3");

        await RunAsync(ExitCode.Success, "recover --from node1 --yes");

        await using var again = Up();
        using var mounted = await MountAsync();
        var read = mounted.Read(mounted.Lookup(mounted.Root, "rot").Handle, 0, 65_536);
        Assert.That(read.Content.ToArray(), Is.EqualTo(content[..65_536]));

        string Segment() => Directory.GetFiles(Path.Combine(Data, "node1"), "slices-00000001.segment", SearchOption.AllDirectories).Single();
    }

    [Test]
    public async Task Missing_content_is_reported()
    {
        await using (Up())
        {
            await WriteFilesAsync();
            await AwaitAllCopiesAsync();
        }

        foreach (var file in Directory.GetFiles(Path.Combine(Data, "node1"), "slices-*", SearchOption.AllDirectories)) File.Delete(file);
        Lose("node2");
        Lose("node3");

        Assert.That(await RunAsync(ExitCode.Success, "recover --from node1 --dry-run --json"), Does.Contain("\"missingBytes\": 700000"));
    }
}
