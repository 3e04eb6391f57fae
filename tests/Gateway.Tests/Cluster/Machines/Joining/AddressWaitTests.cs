using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Joining;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Cluster.Machines.Joining;

public sealed class AddressWaitTests
{
    [TestCase(10, false, true, 10, new int[0], TestName = "An_address_that_comes_late_is_kept")]
    [TestCase(99, false, true, 30, new[] { 30 }, TestName = "A_new_address_is_asked_for_after_the_wait")]
    [TestCase(33, false, false, 34, new[] { 30, 32 }, TestName = "A_refused_machine_asks_until_its_address_is_back")]
    [TestCase(10, true, true, 10, new[] { 10 }, TestName = "An_unfinished_move_is_asked_again_from_the_old_address")]
    [TestCase(0, true, false, 0, new[] { 0 }, TestName = "An_unfinished_move_does_not_keep_a_vote_from_etcd")]
    public async Task It_asks(int backAt, bool isMoving, bool isGranted, int endsAt, int[] asksAt)
    {
        var directory = new MachineDirectory(Directory.CreateTempSubdirectory("nasgate-wait-").FullName);
        try
        {
            if (isMoving) directory.Replace(directory.MovingFile, "");
            var (time, asked) = (new SkippingClock(), new List<int>());
            await new AddressWait(directory, () => time.Seconds >= backAt, time, NullLogger.Instance).RunAsync(
                () =>
                {
                    asked.Add(time.Seconds);
                    return Task.FromResult(isGranted);
                },
                default);

            Assert.That(asked, Is.EqualTo(asksAt));
            Assert.That(time.Seconds, Is.EqualTo(endsAt));
        }
        finally
        {
            Directory.Delete(directory.DataDirectory, recursive: true);
        }
    }

    /// <summary>Each timer moves the clock, and fires at once.</summary>
    private sealed class SkippingClock : TimeProvider
    {
        private TimeSpan _now;

        public int Seconds => (int)_now.TotalSeconds;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => _now.Ticks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _now += dueTime;
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
