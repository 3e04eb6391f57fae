using Gateway.Replication.Store;

namespace Gateway.Replication.Tests.Store;

public sealed class SequencerInboxTests
{
    private ManualTime _time = null!;
    private SequencerInbox _inbox = null!;

    [SetUp]
    public void Create()
    {
        _time = new ManualTime();
        _inbox = new SequencerInbox(0, _time);
    }

    [Test]
    public void A_burst_goes_on_until_its_cork_is_removed()
    {
        _inbox.ExpectBurst();
        using (Cork.Set())
        {
            Post(Burst.MutationsMin);
            Assert.That(Take(), Is.EqualTo((Burst.MutationsMin, true)));
            Post(1);
            _inbox.PollBurst();
            Assert.That(Take(), Is.EqualTo((1, true)));
        }

        _inbox.PollBurst();
        Assert.That(Take(), Is.EqualTo((0, false)));
    }

    [Test]
    public void A_burst_ends_in_time_although_its_cork_stays_and_more_mutations_come()
    {
        _inbox.ExpectBurst();
        using var cork = Cork.Set();
        Post(Burst.MutationsMin);
        _time.Advance(Burst.Longest);
        Post(Burst.MutationsMin);
        Assert.That(Take(), Is.EqualTo((2 * Burst.MutationsMin, false)));

        _inbox.PollBurst();
        Assert.That(Take(), Is.EqualTo((0, false)));
    }

    [Test]
    public void A_few_mutations_are_no_burst()
    {
        _inbox.ExpectBurst();
        using var cork = Cork.Set();
        Post(Burst.MutationsMin - 1);
        Assert.That(Take(), Is.EqualTo((Burst.MutationsMin - 1, false)));
    }

    [Test]
    public void Mutations_without_a_cork_are_no_burst()
    {
        _inbox.ExpectBurst();
        Post(Burst.MutationsMin);
        Assert.That(Take(), Is.EqualTo((Burst.MutationsMin, false)));
    }

    [Test]
    public void A_sequencer_that_has_taken_other_work_joins_no_burst()
    {
        _inbox.ExpectBurst();
        Take();
        using var cork = Cork.Set();
        Post(Burst.MutationsMin);
        Assert.That(Take(), Is.EqualTo((Burst.MutationsMin, false)));
    }

    [Test]
    public async Task Bursts_of_every_length_are_committed_in_order()
    {
        await using var volume = await Volume.StartAsync(time: _time);
        for (byte length = 1; length <= 40; length++)
        {
            Assert.That(await Task.WhenAll(PutNumbers(volume, length)), Has.All.EqualTo(StoreOutcome.Ok));
            using var rows = volume.Store.OpenSnapshot();
            Assert.That(rows.TryGet("last"u8, out var last) ? last[0] : 0, Is.EqualTo(length));
        }
    }

    private static List<Task<StoreOutcome>> PutNumbers(Volume volume, byte count)
    {
        using var cork = Cork.Set();
        return [.. Enumerable.Range(1, count).Select(number => volume.Execute(context => context.Put("last"u8, [(byte)number])).AsTask())];
    }

    private void Post(int count)
    {
        for (var i = 0; i < count; i++) Assert.That(_inbox.TryPost(new PendingMutation([])));
    }

    private (int Mutations, bool IsInBurst) Take()
    {
        var turn = new SequencerTurn();
        _inbox.Take(wait: false, turn);
        return (turn.Mutations.Count, turn.IsInBurst);
    }
}
