using System.Net;
using Gateway.Lab.Life.World;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;

namespace Gateway.Lab.Faults;

/// <summary>The first start after commit 8dbc575 copies the rows.</summary>
[TestFixture, Category("Faults")]
public sealed class ConversionTests
{
    /// <summary>More than the write buffers hold. Fewer would be served from there while the disk is full.</summary>
    private const int Links = 24_000;

    private const int TargetBytes = 4000;

    [Test]
    public async Task A_full_disk_a_kill_and_a_power_cut_only_delay_it()
    {
        using var directory = new LabDirectory();
        Directory.CreateDirectory(directory["data"]);
        using var disk = new LoopDisk(directory["data/gateway"], 600);
        using var lab = new LabMachines();
        lab.DataDirectories[1] = directory["data"];
        await FillAsync(lab);
        var rows = new RowFile(lab.DataOf(1));
        var (former, spare) = (Path.Combine(rows.Folder, "former"), Path.Combine(disk.Point, "spare"));

        await File.WriteAllBytesAsync(spare, new byte[20 << 20]);
        disk.Fill();
        File.Delete(spare);
        var process = lab.PowerOn(1);
        Assert.That(await Poll.UntilAsync(() => process.Tail.Contains("no space to copy the rows", StringComparison.Ordinal), LabMachines.StepMax), () => lab.Tails);
        lab.PowerOff(1);
        disk.Free();

        foreach (var cutsPower in (bool[])[false, true])
        {
            var readings = Directory.GetFiles(former, "reading*").Length;
            process = lab.PowerOn(1);
            Assert.That(SpinWait.SpinUntil(() => Directory.GetFiles(former, "reading*").Length > readings && rows.Length > 1 << 20, LabMachines.StepMax), () => lab.Tails);
            await process.KillAsync();
            lab.PowerOff(1);
            if (cutsPower) disk.CutPower();
            Assert.That(Directory.Exists(former), "it was interrupted");
        }

        using var share = await StartAsync(lab, xid: 1 << 30);
        Assert.That(Enumerable.Range(0, Links).Select(link => share.GetAttributes(share.Lookup(share.Root, $"link{link}").Handle).Attributes?.Size), Is.All.EqualTo(TargetBytes));
        await lab.AwaitAsync(1, ["verify"], report => report.GetProperty("clean").GetBoolean());
        Assert.That(Directory.Exists(former), Is.False);
    }

    private static async Task FillAsync(LabMachines lab)
    {
        lab.Programs[1] = await ReleasedProgram.BuildAsync("8dbc575");
        using var share = await StartAsync(lab, xid: 1);
        Assert.That(Enumerable.Range(0, Links).Select(link => share.SymLink(share.Root, $"link{link}", new string('x', TargetBytes)).Status).ToList(), Is.All.EqualTo(Nfs3Status.Ok));
        lab[1].Signal(Signals.Terminate);
        Assert.That(await lab[1].EndAsync(LabMachines.StepMax), Is.Zero);
        lab.PowerOff(1);
        lab.Programs.Clear();
    }

    private static async Task<NfsShare> StartAsync(LabMachines lab, uint xid)
    {
        await lab.UpAsync(1, "--listen", "0.0.0.0");
        return lab.Network.Enter(() => NfsShare.Mount(new IPEndPoint(IPAddress.Parse(LabMachines.AddressOf(1)), Nasgate.NfsPort), Nasgate.NfsPort, "/files", xid));
    }
}
