using Gateway.Network.Sockets;
using Gateway.Tests.Nfs.Rpc;

namespace Gateway.Tests.Network.Sockets;

public sealed class ReceivePaceTests
{
    private const int Packet = 1000;
    private const int Long = 1 << 20;

    private Clock _clock = null!;
    private ReceivePace _pace = null!;

    [SetUp]
    public void Create()
    {
        _clock = new Clock();
        _pace = new ReceivePace(_clock);
    }

    [TestCase(10, 210_000, ExpectedResult = true)]
    [TestCase(10, 190_000, ExpectedResult = false)]
    [TestCase(1, Long, ExpectedResult = false)]
    [TestCase(5000, 0, ExpectedResult = false)]
    public bool Only_a_message_that_takes_two_pauses_longer_gets_one(int microsecondsApart, int missingBytes)
    {
        Read(ReceivePace.ShortReadsMin, microsecondsApart);

        return _pace.TryBeginPause(missingBytes);
    }

    [Test]
    public void Each_pause_needs_a_rate_of_its_own()
    {
        Read(ReceivePace.ShortReadsMin);
        Assert.That(_pace.TryBeginPause(Long), Is.True);

        Read(ReceivePace.ShortReadsMin - 1);
        Assert.That(_pace.TryBeginPause(Long), Is.False);

        Read(1);
        Assert.That(_pace.TryBeginPause(Long), Is.True);
    }

    [Test]
    public void A_long_read_or_another_message_begins_the_count_anew([Values] bool isLongRead)
    {
        Read(ReceivePace.ShortReadsMin);
        if (isLongRead) _pace.NoteRead(ReceivePace.ShortReadBytes);
        else _pace.Reset();
        Read(ReceivePace.ShortReadsMin - 1);

        Assert.That(_pace.TryBeginPause(Long), Is.False);
    }

    [Test]
    public async Task A_call_that_trickles_in_makes_the_reader_pause_and_arrives_whole()
    {
        var payload = new byte[300_000];
        new Random(1).NextBytes(payload);
        var call = RpcSocket.Marked(RpcSocket.Call(1, ProbeProgram.ProgramNumber, 3, ProbeProgram.Echo, payload));
        await using var host = await RpcHost.StartAsync(new(), _clock, new ProbeProgram());
        using var client = await host.ConnectAsync();

        var sent = call.Length / 2;
        await client.SendAsync(call[..sent]);
        for (; !_clock.HasPaused && sent < call.Length; sent++)
        {
            _clock.Advance(10);
            await client.SendAsync([call[sent]]);
            await Task.Yield();
        }

        await client.SendAsync(call[sent..]);

        var (_, results) = await client.ReplyAsync();
        Assert.That((_clock.HasPaused, results.AsSpan().SequenceEqual(payload)), Is.EqualTo((true, true)));
    }

    private void Read(int packets, int microsecondsApart = 10)
    {
        for (var i = 0; i < packets; i++)
        {
            _clock.Advance(microsecondsApart);
            _pace.NoteRead(Packet);
        }
    }

    /// <summary>It moves when it is told, but its timers are real.</summary>
    private sealed class Clock : TimeProvider
    {
        private long _microseconds = 1;
        private volatile bool _hasPaused;

        public bool HasPaused => _hasPaused;

        public override long TimestampFrequency => 1_000_000;

        public override long GetTimestamp() => Interlocked.Read(ref _microseconds);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime == ReceivePace.Pause) _hasPaused = true;
            return base.CreateTimer(callback, state, dueTime, period);
        }

        public void Advance(int microseconds) => Interlocked.Add(ref _microseconds, microseconds);
    }
}
