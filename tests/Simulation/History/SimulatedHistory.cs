using Gateway.Replication;

namespace Gateway.Simulation.History;

/// <summary>
/// One run of a volume with a history, under faults at random. A seed is the same run every time. The invariants:
/// <code>
/// H1  a view shows the rows as they were, on every copy
/// H2  every slice that a view refers to is on enough nodes, or in the journal
/// H3  what no view needs is freed in the end
/// H4  the rows of the file system are the same with and without a history
/// H5  a copy that was built from a checkpoint and the journal behind it gives the same views
/// H6  the floor never goes back, and is committed before anything is freed
/// H7  a row and its old value are durable together
/// H8  whatever the clock did, changes get its present time, and the moments that times lead to are in order
/// </code>
/// </summary>
internal sealed class SimulatedHistory : IDisposable
{
    private const int Steps = 250;
    private const int Names = 4;

    /// <summary>Things that happen within others, one in another.</summary>
    private const int DepthMax = 2;

    private readonly Random _random;
    private readonly HistoryKnobs _knobs;
    private readonly Faults _faults;
    private readonly WrongRule _rule;
    private readonly JumpingClock _clock = new();
    private readonly SimulatedJournal _journal;
    private readonly SimulatedNodes _nodes;
    private readonly SimulatedSlices _slices;
    private readonly Reach _reach;
    private readonly CopyCheck _check;
    private readonly List<SimulatedGateway> _gateways = [];
    private readonly string? _directory;
    private SimulatedGateway _ownerGateway;
    private VolumeOwner? _owner;
    private OwnerWork _work = null!;
    private uint _windowSeconds;
    private int _step;
    private int _depth;

    /// <param name="seed">Decides everything.</param>
    /// <param name="rule">Must be found.</param>
    /// <param name="directory">Of rows in LMDB files; null for rows in memory.</param>
    public SimulatedHistory(int seed, WrongRule rule = WrongRule.None, string? directory = null)
    {
        (_random, _rule, _directory) = (new Random(seed), rule, directory);
        _knobs = new HistoryKnobs(_random);
        _faults = new Faults(_random, _knobs);
        _windowSeconds = _knobs.WindowSeconds;
        var floor = new FloorWatch();
        _journal = new SimulatedJournal(floor);
        _nodes = new SimulatedNodes(_random, _faults, _knobs);
        _slices = new SimulatedSlices(floor, _faults, _nodes, Meanwhile);
        _reach = new Reach(_clock);
        _check = new CopyCheck(_journal, _slices, _reach.IsLetGo);
        for (var number = 0; number < _knobs.Gateways; number++) AddGateway();
        _ownerGateway = _gateways[0];
    }

    /// <summary>Equal for equal runs.</summary>
    public ulong Hash => _journal.Chain;

    public int Views => _check.Views;

    public int Kills { get; private set; }

    public int Rebuilds { get; private set; }

    /// <summary>Returns what is wrong, or null.</summary>
    public string? Run()
    {
        try
        {
            for (; _step < Steps; _step++) Survive(Step);
            _faults.End();
            Finish();
            return null;
        }
        catch (Exception failure) when (failure is ViolationException or InvariantException)
        {
            return $"step {_step}: {failure.Message}";
        }
        catch (InvalidOperationException refused)
        {
            // The store throws this when it is told to do what it must never do.
            return $"step {_step}: {refused.Message} {refused.StackTrace}";
        }
    }

    public void Dispose()
    {
        _owner?.Abandon();
        foreach (var gateway in _gateways) gateway.Rows.Dispose();
    }

    private void Step()
    {
        _clock.Advance(TimeSpan.FromMilliseconds(_random.Next(_knobs.PauseMilliseconds)));
        if (_owner is null) TakeOver();
        else if (_faults.IsDue(_knobs.SetClockOneIn)) SetClock();
        else if (_faults.IsDue(_knobs.SwitchOneIn)) Switch();
        else if (_faults.IsDue(_knobs.NameOneIn)) _work.Name($"name {_random.Next(Names)}");
        else if (_faults.IsDue(_knobs.RebuildOneIn)) Rebuild(_gateways[_random.Next(_gateways.Count)]);
        else Work();
    }

    // What may also happen within something else.
    private void Work()
    {
        if (_faults.IsDue(_knobs.MoveOneIn)) _work.MoveFloor(_faults.IsDue(_knobs.FullOneIn) ? _windowSeconds / 16 : _windowSeconds);
        else if (_faults.IsDue(_knobs.CheckpointOneIn)) _work.WriteCheckpoint();
        else if (_faults.IsDue(_knobs.ChangeMembersOneIn)) _work.ServeNodes();
        else if (_faults.IsDue(_knobs.ThinOneIn)) _work.Thin();
        else if (!_work.IsLoaded && _random.Next(5) == 0) _work.Load();
        else Change();
    }

    private void Change()
    {
        for (var count = _random.Next(4); count > 0; count--) Change(_owner!);
        if (_random.Next(2) == 0) _owner!.Seal();
        if (_random.Next(2) == 0) _journal.Commit(_random.Next(4));
        if (_random.Next(2) == 0) _owner!.Apply(_random.Next(1, 4));
        var gateway = _gateways[_random.Next(_gateways.Count)];
        if (gateway.IsBuilding) return;
        if (gateway != _ownerGateway) Follow(gateway);
        _check.CheckPresent(gateway.Rows);
        _check.CheckOne(gateway, _random, "H1");
    }

    private void Change(VolumeOwner owner)
    {
        var change = new FileChange(_journal, _slices, _clock, _random, _rule);
        owner.Execute(_rule == WrongRule.FreedAtDeath ? new SystemChange(change) : change);
        if (_slices.TakeSpilled() is { } spilled) owner.Execute(spilled);
    }

    // The nodes have dropped what a copy lacks that is too late. Then it begins with a checkpoint.
    private void Follow(SimulatedGateway gateway)
    {
        if (gateway.Rows.Applied.Index < _journal.Base) return;
        try
        {
            gateway.Follow(_journal, _random.Next(1, 30));
        }
        catch (KillException)
        {
            Restart(gateway);
        }
    }

    private void TakeOver()
    {
        _ownerGateway = _gateways[_random.Next(_gateways.Count)];
        if (_ownerGateway.Rows.Applied.Index < _journal.Base && !TryRestore(_ownerGateway)) return;

        _journal.BeginEpoch(_random);
        _slices.BeginEpoch(_journal.Epoch);
        _owner = new VolumeOwner(_journal, _ownerGateway.Rows, _slices, _clock, _knobs, _rule, _faults, Meanwhile);
        _work = new OwnerWork(_owner, _ownerGateway, _journal, _slices, _nodes, _reach, _rule, _knobs);
        while (!_owner.IsServing) _owner.Apply(_random.Next(1, 50));
        if (_journal.Epoch == 1) _work.Switch(_windowSeconds);
    }

    private void Switch()
    {
        _windowSeconds = (uint)_random.Next(5, 500);
        _work.Switch(_random.Next(3) == 0 ? null : _windowSeconds);
    }

    private void SetClock() => _clock.Set(_random.Next(5) switch
    {
        0 => TimeSpan.FromSeconds(_random.Next(-10, 10)),
        1 => TimeSpan.FromDays(365),
        2 => TimeSpan.FromHours(-1),
        _ => TimeSpan.Zero,
    });

    // Builds the rows of a gateway from a checkpoint, because its disk is lost or its rows cannot be used. If it is the owner, it stops
    // first, and a later step chooses the next one.
    private void Rebuild(SimulatedGateway gateway)
    {
        if (gateway == _ownerGateway) Leave();
        if (_random.Next(2) == 0) gateway.Lose();
        if (!TryRestore(gateway)) return;
        if (gateway != _ownerGateway) Follow(gateway);
        _check.CheckOne(gateway, _random, "H5");
    }

    private bool TryRestore(SimulatedGateway gateway)
    {
        // The newest checkpoint may be damaged.
        var manifests = _journal.FindCheckpoints();
        if (manifests.Count == 0) return false;
        Rebuilds++;
        try
        {
            if (gateway.Rebuild(manifests[_random.Next(Math.Min(2, manifests.Count))], _slices)) return true;
            if (_faults.IsCalm) throw new ViolationException($"H5: gateway {gateway.Number} cannot be built from a checkpoint");
            return false;
        }
        catch (KillException kill) when (kill.Gateway != gateway.Number)
        {
            // Whoever was killed meanwhile: this copy is half built.
            gateway.Restart();
            throw;
        }
    }

    /// <summary>Lets other things happen while something waits.</summary>
    private void Meanwhile()
    {
        if (_faults.IsCalm || _depth == DepthMax || _owner is not { IsServing: true }) return;
        _depth++;
        try
        {
            for (var count = _random.Next(3); count > 0; count--)
            {
                _clock.Advance(TimeSpan.FromMilliseconds(_random.Next(_knobs.PauseMilliseconds)));
                Work();
            }

            _faults.MeetKill(_ownerGateway.Number);
        }
        finally
        {
            _depth--;
        }
    }

    private void Survive(Action step)
    {
        try
        {
            step();
        }
        catch (KillException kill)
        {
            var gateway = _gateways[kill.Gateway];
            if (gateway == _ownerGateway) Leave();
            Restart(gateway);
        }
    }

    private void Leave()
    {
        _owner?.Abandon();
        _owner = null;
    }

    private void Restart(SimulatedGateway gateway)
    {
        Kills++;
        gateway.Restart();
        _check.CheckPresent(gateway.Rows);
        _check.CheckOne(gateway, _random, "H7");
    }

    private SimulatedGateway AddGateway()
    {
        var number = _gateways.Count;
        var directory = _directory is null ? null : Path.Join(_directory, $"{number}");
        var rows = new GatewayRows(number, directory, _rule, _faults);
        _gateways.Add(new SimulatedGateway(number, rows, _knobs.StateHashEvery, _rule));
        return _gateways[^1];
    }

    private void Finish()
    {
        if (_owner is null) TakeOver();
        _owner!.Settle();
        _work.SettleNodes();
        _work.Load();
        _work.WriteCheckpoint();
        foreach (var gateway in _gateways) CheckCaughtUp(gateway, "H1");

        var built = AddGateway();
        TryRestore(built);
        CheckCaughtUp(built, "H5");

        // The floor reaches the present, and then the history ends.
        _clock.Advance(TimeSpan.FromSeconds(5));
        _work.MoveFloor(keptSeconds: 0);
        _check.CheckNamed(_ownerGateway, "H2");
        _work.Thin();
        built.Follow(_journal, int.MaxValue);
        _work.Load(built);
        _check.CheckNamed(built, "H5");
        foreach (var name in _journal.History.Named.Keys) _work.Name(name);
        _owner.Settle();
        _work.MoveFloor(keptSeconds: 0);
        CheckLeftovers();
        _work.Switch(null);
        _work.MoveFloor(keptSeconds: 0);
        CheckLeftovers();
    }

    private void CheckCaughtUp(SimulatedGateway gateway, string invariant)
    {
        if (gateway.Rows.Applied.Index < _journal.Base) TryRestore(gateway);
        if (gateway != _ownerGateway) gateway.Follow(_journal, int.MaxValue);
        _check.CheckPresent(gateway.Rows);
        _check.CheckAll(gateway, invariant);
    }

    private void CheckLeftovers()
    {
        using var present = _owner!.OpenSnapshot();
        LeftoverCheck.Check(present, _journal.History);
    }
}
