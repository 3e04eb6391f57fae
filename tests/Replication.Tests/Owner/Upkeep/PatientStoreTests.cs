using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;
using Gateway.Replication.Tests.Store;

namespace Gateway.Replication.Tests.Owner.Upkeep;

/// <summary>Changes that find the nodes full while the history can still give up space.</summary>
[TestFixture]
public sealed class PatientStoreTests
{
    private static readonly StoreSpace Full = new(1000, 0, 0);
    private static readonly StoreSpace Free = new(1000, 1000, 1000);

    private readonly ManualTime _time = new();
    private MemoryVolumeStore _inner = null!;
    private PatientStore _store = null!;

    [SetUp]
    public void Open()
    {
        _inner = new MemoryVolumeStore(_time) { Space = Full };
        _store = new PatientStore(_inner, _time);
    }

    [Test]
    public async Task Without_history_a_full_volume_refuses_at_once()
    {
        Assert.That(await _store.ExecuteAsync(new PutMutation()), Is.EqualTo(StoreOutcome.NoSpace));
        Assert.That((await _store.WriteSliceAsync(new byte[10])).Outcome, Is.EqualTo(StoreOutcome.NoSpace));
        Assert.That(await _store.FindSpaceAsync(10), Is.EqualTo(StoreOutcome.NoSpace));
    }

    [Test]
    public async Task Changes_wait_until_the_history_has_given_way()
    {
        _store.Tell(isKept: true, canGive: true, historyBytes: 500);
        Assert.That(_store.Space.AvailableBytes, Is.EqualTo(500));
        Assert.That(_store.Wanted.IsCompleted, Is.False);
        Task<StoreOutcome>[] waiting =
        [
            _store.ExecuteAsync(new PutMutation()).AsTask(), _store.FindSpaceAsync(10).AsTask(), WriteAsync(),
        ];
        await _store.Wanted;
        Assert.That(waiting.Any(task => task.IsCompleted), Is.False);
        Assert.That(await _store.ExecuteAsync(new DeleteMutation()), Is.EqualTo(StoreOutcome.Ok), "It frees space.");

        _inner.Space = Free;
        Assert.That(await EndAsync(Task.WhenAll(waiting)), Is.All.EqualTo(StoreOutcome.Ok));
    }

    [Test]
    public async Task Who_waits_long_is_to_come_again()
    {
        _store.Tell(isKept: true, canGive: true, historyBytes: 500);
        Task<StoreOutcome>[] waiting = [_store.ExecuteAsync(new PutMutation()).AsTask(), WriteAsync()];
        Assert.That(await EndAsync(Task.WhenAll(waiting)), Is.All.EqualTo(StoreOutcome.Unavailable));

        _store.Tell(isKept: true, canGive: false, historyBytes: 0);
        Assert.That(await WriteAsync(), Is.EqualTo(StoreOutcome.NoSpace));
    }

    [Test]
    public async Task Nothing_is_refused_because_of_an_old_look()
    {
        _store.Tell(isKept: true, canGive: false, historyBytes: 0);
        Assert.That(await WriteAsync(), Is.EqualTo(StoreOutcome.NoSpace));

        await _store.ExecuteAsync(new DeleteMutation());
        var waiting = WriteAsync();
        await _store.Wanted;
        Assert.That(waiting.IsCompleted, Is.False);
        Assert.That(_store.Begin(), Is.EqualTo(10));

        // Removals that go on do not keep it waiting.
        await _store.ExecuteAsync(new DeleteMutation());
        _store.Tell(isKept: true, canGive: false, historyBytes: 0);
        Assert.That(await EndAsync(waiting), Is.EqualTo(StoreOutcome.NoSpace));
    }

    [Test]
    public async Task A_history_that_is_switched_on_is_looked_at_at_once()
    {
        _inner.Space = Free;
        var wanted = _store.Wanted;
        await _store.ExecuteAsync(new SetHistory(60, RowKinds.None));
        Assert.That(wanted.IsCompleted);

        _store.Begin();
        Assert.That(_store.Wanted.IsCompleted, Is.False);
    }

    private async Task<StoreOutcome> WriteAsync() => (await _store.WriteSliceAsync(new byte[10])).Outcome;

    private async Task<T> EndAsync<T>(Task<T> task)
    {
        while (!task.IsCompleted)
        {
            _time.Advance(TimeSpan.FromMilliseconds(100));
            await Task.Yield();
        }

        return await task;
    }

    private sealed class PutMutation : Mutation
    {
        public override void Execute(MutationContext context) => context.Put("a"u8, default);
    }

    private sealed class DeleteMutation : Mutation
    {
        public override bool FreesSpace => true;

        public override void Execute(MutationContext context) => context.Delete("a"u8);
    }
}
