using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Gateway.Network.Sockets;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Network.Sockets;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class ClientPortTests : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly Channel<TcpConnection> _accepted = Channel.CreateUnbounded<TcpConnection>();
    private readonly TaskCompletionSource _served = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ClientPort _port = null!;
    private Socket _client = null!;
    private TcpConnection _connection = null!;

    [SetUp]
    public async Task ConnectAsync()
    {
        _port = ClientPort.Listen(PortUse.Nfs, new IPEndPoint(IPAddress.Loopback, 0), Serve, NullLoggerFactory.Instance);
        _client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await _client.ConnectAsync(_port.Address);
        _connection = await _accepted.Reader.ReadAsync().AsTask().WaitAsync(Patience);
    }

    public async ValueTask DisposeAsync()
    {
        _served.TrySetResult();
        _client.Dispose();
        _connection.Dispose();
        await _port.DisposeAsync();
    }

    [Test]
    public async Task The_reader_continues_on_the_thread_that_the_kernel_has_woken()
    {
        Assert.That(_connection.TryReceive(new byte[8], out _), Is.False);
        var thread = ThreadAfterWaitAsync();
        await _client.SendAsync(new byte[3]);
        Assert.That(await thread.WaitAsync(Patience), Is.EqualTo("sockets"));
        Assert.That(_connection.TryReceive(new byte[8], out var bytes));
        Assert.That(bytes, Is.EqualTo(3));
    }

    [Test]
    public async Task Reader_and_sender_wait_at_the_same_time_and_each_is_resumed_for_its_own_reason()
    {
        var sent = FillSocket();
        var mayReceive = ThreadAfterWaitAsync();
        var maySend = WaitToSendAsync();

        await _client.SendAsync(new byte[1]);
        await mayReceive.WaitAsync(Patience);

        for (var buffer = new byte[1 << 20]; sent > 0;) sent -= await _client.ReceiveAsync(buffer).WaitAsync(Patience);
        await maySend.WaitAsync(Patience);
        Assert.That(sent, Is.Zero);
    }

    [Test]
    public async Task An_abort_resumes_both_and_fails_what_they_try_next()
    {
        FillSocket();
        var waits = Task.WhenAll(ThreadAfterWaitAsync(), WaitToSendAsync());
        _connection.Abort();
        await waits.WaitAsync(Patience);
        await Task.WhenAll(ThreadAfterWaitAsync(), WaitToSendAsync()).WaitAsync(Patience);
        Assert.Throws<IOException>(() => _connection.TryReceive(new byte[1], out _));
        Assert.That(_connection.TrySend([new byte[1]], out _), Is.False);
    }

    [Test]
    public async Task A_reset_by_the_client_resumes_both()
    {
        FillSocket();
        var waits = Task.WhenAll(ThreadAfterWaitAsync(), WaitToSendAsync());
        _client.Close(timeout: 0);
        await waits.WaitAsync(Patience);
        Assert.That(_connection.TrySend([new byte[1]], out _), Is.False);
    }

    [Test]
    public async Task A_port_that_stops_ends_the_reading_and_lets_answers_leave()
    {
        var reading = ThreadAfterWaitAsync();
        var stopping = _port.StopAsync(CancellationToken.None);
        await reading.WaitAsync(Patience);
        Assert.That(_connection.IsStopped);
        Assert.That(stopping.IsCompleted, Is.False);
        Assert.That(_connection.TrySend([new byte[5]], out _));

        _served.SetResult();
        await stopping.WaitAsync(Patience);
        Assert.That(await _client.ReceiveAsync(new byte[8]).WaitAsync(Patience), Is.EqualTo(5));
        Assert.That(await _client.ReceiveAsync(new byte[8]).WaitAsync(Patience), Is.Zero);
    }

    [Test]
    public async Task Connections_that_do_not_end_are_reset_at_the_deadline()
    {
        await _port.StopAsync(new CancellationToken(canceled: true)).WaitAsync(Patience);
        AssertIsReset();
    }

    [Test]
    public void A_failure_of_the_protocol_resets_its_connection()
    {
        _served.SetException(new InvalidOperationException("a fault"));
        AssertIsReset();
    }

    [Test]
    public void A_port_in_use_is_refused_with_advice()
    {
        var refusal = Assert.Throws<StartException>(() => ClientPort.Listen(PortUse.Nfs, _port.Address, Serve, NullLoggerFactory.Instance));
        Assert.That(refusal.Message, Does.Contain("--nfs-port"));
    }

    private Task Serve(TcpConnection connection)
    {
        _accepted.Writer.TryWrite(connection);
        return _served.Task;
    }

    private async Task<string?> ThreadAfterWaitAsync()
    {
        await _connection.WaitToReceiveAsync().ConfigureAwait(false);
        return Thread.CurrentThread.Name;
    }

    private Task WaitToSendAsync()
    {
        var resumed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _connection.WaitToSend(resumed.SetResult);
        return resumed.Task;
    }

    private long FillSocket()
    {
        var (total, block) = (0L, new byte[300_000]);
        while (true)
        {
            Assert.That(_connection.TrySend([block, block], out var bytes));
            if (bytes == 0) return total;
            total += bytes;
        }
    }

    private void AssertIsReset()
    {
        _client.ReceiveTimeout = (int)Patience.TotalMilliseconds;
        var error = Assert.Throws<SocketException>(() => _client.Receive(new byte[1]));
        Assert.That(error.SocketErrorCode, Is.EqualTo(SocketError.ConnectionReset));
    }
}
