using Gateway.Protocol.Nfs3;
using Gateway.Tests.Model.Checks;
using Gateway.Tests.Model.Rules;
using Gateway.Tests.Model.Steps;

namespace Gateway.Tests.Model;

/// <summary>The steps of one seed.</summary>
internal sealed class Run : IDisposable
{
    private const int MixedSteps = 200;

    private readonly World _world;
    private readonly ReadCheck _reads;
    private readonly QuotaCheck _quotas;
    private readonly TreeCheck _tree;
    private readonly ExportSteps _exports;
    private readonly ClockSteps _clock;
    private readonly SpaceSteps _room;

    /// <summary>Each as often as its weight says.</summary>
    private readonly List<Action> _steps;

    public Run(World world)
    {
        (_world, _reads, _quotas, _exports) = (world, new ReadCheck(world), new QuotaCheck(world), new ExportSteps(world));
        (_tree, _clock) = (new TreeCheck(world, _quotas, _reads), new ClockSteps(world, _exports));
        var changes = new Changes(world, _tree, _exports);
        var (files, history) = (new FileSteps(world, changes), new HistorySteps(world, _tree, _exports));
        _room = new SpaceSteps(world, changes, history);
        (int Weight, Action Step)[] steps =
        [
            (17, files.Write), (6, files.Save), (8, files.MakeDirectory), (5, files.Remove), (3, files.Remake), (9, files.Rename),
            (2, files.Link), (11, files.SetMode), (3, files.SetOwner), (2, _exports.Replace), (4, new QuotaSteps(world, _quotas).Change),
            (9, history.TakeSnapshot), (2, history.DeleteSnapshot), (7, history.Restore), (2, history.RestoreCopy),
            (7, _clock.Tick), (1, _clock.BeQuiet), (1, _clock.Jump),
        ];
        _steps = [.. steps.SelectMany(one => Enumerable.Repeat(one.Step, one.Weight))];
    }

    public void Play()
    {
        Begin();
        Mix(MixedSteps);
        _reads.ReadSnapshots();
        if (_world.Gateway.HasSmallDisk) Refill();
        _quotas.RunSettled();
    }

    public void Dispose() => _exports.Disconnect();

    private void Begin()
    {
        const uint openToAll = 0b111_111_111;
        _world.Gateway.AddUsers();
        _world.Gateway.Connect();
        _world.Gateway.Nfs.Set("", new Nfs3SetAttributes { UserId = 0, GroupId = 0, Mode = openToAll });
        _tree.Run(Tree.Empty.With("", new Node(Node.New, 0, 0, openToAll, null)));
        _exports.Replace();
    }

    /// <summary>Comes last, because the times before it need not survive it.</summary>
    private void Refill()
    {
        _room.Fill();
        Mix(8);
        if (_world.Random.Chance(75)) _clock.BeQuiet();
        _room.Free();
        if (_world.Random.Chance(50)) _clock.BeQuiet();
        _room.Check();
        _room.Fill();
        Mix(20);
        _reads.ReadSnapshots();
    }

    private void Mix(int count)
    {
        for (var step = 0; step < count; step++) _world.Random.Pick(_steps)!();
    }
}
