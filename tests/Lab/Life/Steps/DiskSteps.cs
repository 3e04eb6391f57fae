using Gateway.Lab.Life.World;

namespace Gateway.Lab.Life.Steps;

/// <summary>Disks are added, fill up, hang, fail and rot.</summary>
internal sealed class DiskSteps(ClusterLife life)
{
    /// <summary>More than a node has allocated ahead.</summary>
    private const int BurstMebibytes = 150;

    private const int AddedDisksMax = 2;

    public IEnumerable<LifeStep> All =>
    [
        new("add-disk", () => life.Protection is not null && Members.Sum(machine => machine.AddedDisks.Count) < AddedDisksMax, AddAsync),
        new("add-spinning-disks", () => life.Protection is not null && Members.Count == 3 && Members.TrueForAll(machine => machine.AddedDisks.Count == 0), AddSpinningAsync),
        new("lose-added-disk", () => Members.Exists(machine => machine.AddedDisks.Count > 0), LoseAddedAsync),
        new("fill-disk", FillAsync),
        new("freeze-disk", FreezeAsync),
        new("freeze-while-deleting", () => life.Office.WhileDeletingAsync(FreezeAsync)),
        new("fail-disk", FailAsync),
        new("rot-content", RotAsync) { Damages = true },
        new("flip-bit", FlipAsync) { Damages = true },
    ];

    private List<Machine> Members => life.Administrator.Members;

    private async Task AddAsync() => await AddAsync(await life.PickAsync(Duty.Standby));

    private async Task AddAsync(Machine machine, params string[] more)
    {
        var disk = life.Site.BuyDisk(life.DrawDiskSize());
        machine.AddedDisks.Add(disk);
        await life.Administrator.RunOnAsync(machine, ["disk", "add", disk.Point, "--yes", .. more]);
    }

    private async Task AddSpinningAsync()
    {
        const int mebibytes = 48;
        foreach (var machine in Members)
        {
            await life.Administrator.RunOnAsync(machine, "disk", "set", life.Site.Lab.DataOf(machine.Number), "--kind", "ssd");
            await AddAsync(machine, "--kind", "hdd");
        }

        await life.Administrator.AwaitLayoutAsync("all disks are known", layout => layout.GetProperty("nodes").GetArrayLength() == 6);
        await life.Administrator.AwaitAsync("the SSDs vote", ["volume", "show", "files"], volume => volume.GetProperty("nodes").EnumerateArray()
            .All(node => node.TryGetProperty("diskKind", out var kind) && kind.ValueEquals("ssd") == node.GetProperty("role").ValueEquals("member")));
        await life.Office.StoreAsync("large", mebibytes);

        // No protection takes less than one and a half times the content.
        await life.Administrator.AwaitLayoutAsync("the large file is on the spinning disks", layout => layout.GetProperty("nodes").EnumerateArray()
            .Where(node => !node.GetProperty("votes").GetBoolean()).Sum(node => node.GetProperty("usedBytes").GetInt64()) >= (life.Protection == "3" ? 3 : 1.5) * (mebibytes << 20));
        await life.Office.RemoveAsync("large");
    }

    private async Task LoseAddedAsync()
    {
        var machine = await life.PickAsync(Duty.Owner, one => one.AddedDisks.Count > 0);
        var disk = life.OneOf(machine.AddedDisks);
        disk.Fail();
        await life.Office.GoOnAsync();
        await life.Administrator.RunOnAsync(machine, "disk", "remove", disk.Point, "--yes");
        machine.AddedDisks.Remove(disk);
        disk.Dispose();
    }

    private async Task FillAsync()
    {
        var machine = await life.PickAsync(Duty.Standby);
        var fillsVolume = !machine.IsWitness && await life.Administrator.HasCopyAsync(machine) && await NeedsEveryDataNodeAsync();
        machine.Disk.Fill();
        machine.IsFaulty = true;

        // The history may give way when a data node is short of space.
        if (!machine.IsWitness) life.Office.Ledger.ForgetHistory();
        await (fillsVolume ? AwaitFullVolumeAsync() : life.EndureAsync(BurstAsync));
        machine.Disk.Free();
        machine.IsFaulty = false;
    }

    // A spread volume takes only what fits with all its copies. Beside a witness, each of the two data nodes must take it.
    private async Task<bool> NeedsEveryDataNodeAsync()
    {
        if (life.Protection is null)
        {
            var volume = await life.Administrator.AwaitAsync("the nodes are known", ["volume", "show", "files"], _ => true);
            return volume.GetProperty("nodes").EnumerateArray().Count(node => node.GetProperty("role").GetString() == "member") == 2;
        }

        var layout = (await life.Administrator.AwaitLayoutAsync("the layout is known", _ => true)).GetProperty("layout");
        return layout.GetProperty("protection").GetString() == $"{layout.GetProperty("nodes").GetArrayLength()}";
    }

    // The writers may get ENOSPC. They try again, and must go on when there is space.
    private async Task AwaitFullVolumeAsync() => await life.Administrator.AwaitAsync(
        "the status says that the volume is full", ["machine", "list"],
        list => list.GetProperty("tolerates").GetInt32() == 0 && list.GetProperty("summary").GetString()!.Contains("volume files is full", StringComparison.Ordinal));

    private async Task BurstAsync()
    {
        // A witness must hold the bursts of two outages.
        var hasWitness = life.Administrator.Members.Exists(machine => machine.IsWitness);
        await life.Office.StoreAsync("burst", hasWitness ? BurstMebibytes / 2 : BurstMebibytes);
        await life.Office.RemoveAsync("burst");
    }

    private async Task FreezeAsync()
    {
        var machine = await life.PickAsync(Duty.Owner);
        machine.Disk.Freeze();
        machine.IsFaulty = true;
        await life.EndureAsync();
        machine.Disk.Thaw();
        machine.IsFaulty = false;
    }

    // A loose cable: the disk gives errors until the machine is restarted.
    private async Task FailAsync()
    {
        var machine = await life.PickAsync(Duty.Owner);
        machine.Disk.Fail();
        machine.IsFaulty = true;
        await life.EndureAsync();
        life.Site.PowerOff(machine);
        life.Site.PowerOn(machine);
    }

    // Every copy that one running machine has of each file: in rows, journal, checkpoints and slices.
    private async Task RotAsync()
    {
        var machine = await life.PickAsync(Duty.Owner);
        await life.Office.WhileIdleAsync(async () =>
        {
            // Changed rows stay in memory for half a minute.
            await Task.Delay(TimeSpan.FromSeconds(32));
            var contents = life.Office.Ledger.Present.Values.ToList();
            var flipped = machine.Disks.Sum(disk => BitRot.FlipEach(disk.Point, contents));
            life.Tell($"  {flipped} bits");
            await life.Office.CompareAsync();
            await life.Administrator.VerifyAsync();
        });
    }

    private async Task FlipAsync()
    {
        var machine = await life.PickAsync(Duty.Standby);
        life.Site.PowerOff(machine);
        life.Tell($"  {BitRot.FlipAny(life.Site.Lab.DataOf(machine.Number), life.Random)}");
        var process = life.Site.PowerOn(machine);
        if (await Site.BecomesReadyAsync(process)) return;

        // A machine may refuse to start without its identity or its keys, if it says so.
        if (process.ExitCode is not (1 or 2)) throw new FindingException($"{machine} has crashed:\n{process.Tail}");
        life.Tell($"  {process.Lines[^1]}");
        await MemberSteps.ReinstallAsync(life, machine);
    }
}
