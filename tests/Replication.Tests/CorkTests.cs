namespace Gateway.Replication.Tests;

public sealed class CorkTests
{
    [Test]
    public void Work_is_done_once_when_the_outermost_cork_is_removed()
    {
        var work = new Counted();
        using (Cork.Set())
        {
            using (Cork.Set()) Assert.That(Cork.TryHold(work));
            Assert.That(Cork.TryHold(work));
            Assert.That(work.Times, Is.Zero);
        }

        Assert.That(work.Times, Is.EqualTo(1));
        Assert.That(Cork.TryHold(work), Is.False);
    }

    [Test]
    public void Other_threads_are_not_held()
    {
        using var cork = Cork.Set();
        var isHeld = true;
        var other = new Thread(() => isHeld = Cork.TryHold(new Counted()));
        other.Start();
        other.Join();
        Assert.That(isHeld, Is.False);
    }

    [Test]
    public void Work_beyond_the_limit_is_left_to_the_caller()
    {
        var held = Enumerable.Range(0, Cork.HeldMax).Select(_ => new Counted()).ToList();
        var further = new Counted();
        using (Cork.Set())
        {
            Assert.That(held.TrueForAll(Cork.TryHold));
            Assert.That(Cork.TryHold(further), Is.False);
        }

        Assert.That(held.Select(work => work.Times), Is.All.EqualTo(1));
        Assert.That(further.Times, Is.Zero);
    }

    private sealed class Counted : ICorked
    {
        public int Times { get; private set; }

        public void Uncork() => Times++;
    }
}
