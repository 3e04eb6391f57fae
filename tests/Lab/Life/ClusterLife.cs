using System.Diagnostics;
using System.Globalization;
using Gateway.Lab.Life.Clients;
using Gateway.Lab.Life.Steps;
using Gateway.Lab.Life.World;

namespace Gateway.Lab.Life;

/// <summary>One cluster from its first start on. After each step, it takes the status at its word, and compares the drive with the ledger.</summary>
internal sealed class ClusterLife : IDisposable
{
    /// <summary>So many answers in a row must promise nothing. After a takeover, a few do so whatever the fault.</summary>
    private const int DenialsMin = 8;

    /// <summary>How long the status may take to notice a fault.</summary>
    private static readonly TimeSpan NoticeMax = TimeSpan.FromSeconds(25);

    private readonly long _born = Stopwatch.GetTimestamp();
    private readonly List<string> _story = [];
    private readonly List<LifeStep> _steps;
    private readonly AccessSteps _access;
    private readonly BackupSteps _backup;
    private readonly int _seed;

    // Draws only the steps, so that a seed gives the same ones however the owner moves.
    private readonly Random _fate;
    private Office? _office;
    private Machine? _subject;

    public ClusterLife(int seed)
    {
        (_seed, _fate, Random) = (seed, new Random(seed), new Random(~seed));
        Administrator = new Administrator(Site, seed);
        (_access, _backup) = (new AccessSteps(this), new BackupSteps(this));
        _steps = [.. new MemberSteps(this).All, .. new PowerSteps(this).All, .. new CopySteps(this).All, .. new DiskSteps(this).All,
            .. new NetworkSteps(this).All, .. new VolumeSteps(this).All, .. new CloneSteps(this).All, .. new FloodSteps(this).All,
            .. new RowSteps(this).All, .. _access.All, .. _backup.All];
    }

    public Site Site { get; } = new();

    public Administrator Administrator { get; }

    public Office Office => _office!;

    public Random Random { get; }

    /// <summary>That of the volume, as in <c>volume set --protect</c>; null while it is not spread.</summary>
    public string? Protection { get; set; }

    /// <summary>Steps strike where they hurt most, and each trial of the status fails a standby first and then the owner.</summary>
    public bool IsScripted { get; init; }

    public bool RunsOlderVersion => Site.Lab.Programs.Count > 0;

    public TimeSpan Age => Stopwatch.GetElapsedTime(_born);

    public string Story => string.Join('\n', _story);

    public async Task BeginAsync(Birth birth)
    {
        Tell($"seed {_seed}: {birth}");
        Machine[] machines = [Buy(), Buy(), birth.HasWitness ? Site.Buy(birth.WitnessMebibytes ?? Random.Next(500, 900), isWitness: true) : Buy()];
        foreach (var machine in birth.OlderProgram is null ? [] : machines) Site.Lab.Programs[machine.Number] = birth.OlderProgram!;
        Administrator.VerifyCheck.ExpectsDamage = RunsOlderVersion;
        await Site.PowerOn(machines[0], "--listen", "0.0.0.0").LineAsync("nasgate: ready", LabMachines.StepMax);
        await Administrator.AdoptAsync(machines[0]);
        var user = SmbUser.New(Site.Lab.Directory, "office");
        await Site.Lab.ShellAsync(machines[0].Number, $"""
            echo {user.Password} | nasgate user add office --password-stdin
            nasgate history on --keep 7d
            nasgate address add {Site.ServiceAddress}
            """);
        await Administrator.OwnerAsync();
        _office = new Office(Site.Lab.Network, user, _seed);
        await SwitchOnNfs4Async();
        await Office.GoOnAsync();
        await Office.WhileIdleAsync(Office.RememberSecondAsync);
        foreach (var machine in machines[1..]) await Administrator.JoinAsync(machine);
        await Administrator.SettleAsync();
        await CheckAsync();
    }

    /// <summary>The name of a step that applies now.</summary>
    public string Draw()
    {
        var possible = _steps.FindAll(step => step.Applies() && (step.SuitsOlderVersion || !RunsOlderVersion));
        return possible[_fate.Next(possible.Count)].Name;
    }

    public async Task TakeAsync(string name)
    {
        var step = _steps.Find(one => one.Name == name) ?? throw new ArgumentException($"The steps are: {string.Join(' ', _steps.Select(one => one.Name))}");
        if (!step.Applies()) throw new ArgumentException($"The step {name} cannot be done now.");

        Tell(name);
        _subject = null;
        Administrator.VerifyCheck.ExpectsDamage = step.Damages || RunsOlderVersion;
        await step.RunAsync();
        await SwitchOnNfs4Async();
        if (!RunsOlderVersion) await TryToleranceAsync(() => Administrator.AwaitToleranceAsync());
        await Administrator.SettleAsync();
        await CheckAsync();
    }

    /// <summary>What has lasted through the life must come back from the backup.</summary>
    public async Task EndAsync()
    {
        if (RunsOlderVersion) return;
        Tell("restore");
        Administrator.VerifyCheck.ExpectsDamage = false;
        await _backup.RestoreAsync();
        await CheckAsync();
    }

    /// <summary>A data machine with a disk of any size.</summary>
    public Machine Buy() => Site.Buy(DrawDiskSize());

    public int DrawDiskSize() => Random.Next(2500, 6000);

    public T OneOf<T>(IEnumerable<T> choices)
    {
        var all = choices.ToList();
        return all[Random.Next(all.Count)];
    }

    /// <summary>The machine to which the step happens: the owner, or another member.</summary>
    /// <param name="worst">Where it hurts most. A script always takes such a one.</param>
    /// <param name="among">Limits the choice.</param>
    public async Task<Machine> PickAsync(Duty worst, Func<Machine, bool>? among = null)
    {
        var owner = await Administrator.OwnerAsync();
        var candidates = Administrator.Members.Where(among ?? (_ => true)).ToList();
        var preferred = candidates.FindAll(machine => worst == Duty.Owner ? machine == owner : machine != owner && !machine.IsWitness);
        if (preferred.Count == 0) preferred = candidates;

        // The first machine differs from those that have joined, so a script takes a later one.
        _subject = IsScripted ? preferred[^1] : OneOf(Random.Next(2) == 0 ? preferred : candidates);
        Tell($"  {_subject}{(_subject == owner ? ", the owner" : "")}{(_subject.IsWitness ? ", a witness" : "")}");
        return _subject;
    }

    /// <summary>Checks that the writers go on during a fault. If the status still tolerates a failure, tries one.</summary>
    /// <param name="load">What else must succeed while further machines are off.</param>
    public async Task EndureAsync(Func<Task>? load = null)
    {
        await Office.GoOnAsync();
        if (RunsOlderVersion) return;

        var denials = 0;
        if (await Poll.UntilAsync(async () => (denials = await Administrator.ToleranceAsync() == 0 ? denials + 1 : 0) == DenialsMin, NoticeMax)) return;
        await TryToleranceAsync(Administrator.ToleranceAsync, load);
    }

    /// <summary>Cuts the power of as many machines as the status says may fail, and gives it back when the writers have gone on.</summary>
    public async Task TryToleranceAsync(Func<Task<int>> promise, Func<Task>? load = null)
    {
        foreach (var duty in IsScripted ? [Duty.Standby, Duty.Owner] : new[] { OneOf(Enum.GetValues<Duty>()) })
        {
            var tolerated = await promise();
            var owners = Site.AddressHolders.ToList();

            // To fail the machine of the step once more would prove little.
            var victims = Administrator.Members.Where(machine => machine is { IsOn: true, IsFaulty: false })
                .OrderBy(machine => machine == _subject)
                .ThenBy(machine => owners.Contains(machine) == (duty == Duty.Standby))
                .ThenBy(_ => Random.Next())
                .Take(tolerated)
                .ToList();
            if (victims.Count == 0) return;

            Tell($"  tolerates {tolerated}: {string.Join(" and ", victims.Select(one => owners.Contains(one) ? $"the owner {one}" : one.Name))} off");
            Site.PowerOff(victims);
            await Office.GoOnAsync();
            if (load is not null) await load();

            // Before that, the status could not know that its next promise is out of date.
            foreach (var victim in victims) await Administrator.AwaitOfflineAsync(victim);
            foreach (var victim in victims) Site.PowerOn(victim);
        }
    }

    public void Tell(string line)
    {
        _story.Add(string.Create(CultureInfo.InvariantCulture, $"{Age.TotalSeconds,5:F0} s  {line}"));
        TestContext.Progress.WriteLine(_story[^1]);
    }

    /// <summary>What each machine says and has logged.</summary>
    public async Task<string> DescribeAsync()
    {
        List<string> parts = [];
        foreach (var machine in Administrator.DataMachines.Where(machine => machine is { IsOn: true, IsFaulty: false }))
        {
            foreach (var command in (string[][])[["machine", "list"], ["status"]])
                parts.Add($"--- {string.Join(' ', command)} on {machine}\n{(await Site.Lab.TryAsync(machine.Number, command)).Output}");
        }

        return string.Join('\n', [.. parts, Site.Lab.Tails]);
    }

    public void Dispose()
    {
        _office?.Dispose();
        Site.Dispose();
    }

    // As soon as all machines can.
    private async Task SwitchOnNfs4Async()
    {
        if (RunsOlderVersion || Office.Nfs.UsesNfs4) return;
        await Administrator.RunAsync("setting", "set", "nfs4", "on");
        Office.Nfs.UsesNfs4 = true;
    }

    private async Task CheckAsync()
    {
        await Office.GoOnAsync();
        await Office.WhileIdleAsync(async () =>
        {
            await Office.CompareAsync();
            await _access.CheckAsync();
            await Administrator.VerifyAsync();
            await _backup.CheckAsync();
            await Office.RememberSecondAsync();
        });

        // Changes under a wrong clock may appear as early as the last one with the right time, which must be after that second.
        await Office.GoOnAsync();
    }
}

internal enum Duty
{
    Owner,
    Standby,
}
