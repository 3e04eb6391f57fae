using System.Net;
using System.Net.Sockets;
using Gateway.Replication.Links;

namespace Gateway.Replication.Tests.Links;

[CancelAfter(60_000)]
public sealed class LinkStreamTests
{
    /// <summary>Pieces that are buffered, that fill the buffer, and that bypass it.</summary>
    private static readonly int[] Pieces = [1, 16_406, 32, 32_767, 32_767, 32_767, 32_767, 32_768, 5, 300_000];

    private LinkStream _near = null!;
    private LinkStream _far = null!;

    [SetUp]
    public async Task SetUp()
    {
        // Small buffers make the writers wait. Accepted sockets inherit them.
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { SendBufferSize = 70_000 };
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        var near = new LinkSocket(new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { SendBufferSize = 70_000 });
        await near.ConnectAsync((IPEndPoint)listener.LocalEndPoint!, default);
        (_near, _far) = (new LinkStream(near), new LinkStream(new LinkSocket(await listener.AcceptAsync())));
    }

    [TearDown]
    public void TearDown()
    {
        _near.Dispose();
        _far.Dispose();
    }

    [Test]
    public async Task Bytes_arrive_in_order_in_both_directions_at_once([Values] bool isTrusted, CancellationToken cancellation)
    {
        if (isTrusted)
        {
            _near.Trust();
            _far.Trust();
        }

        var sent = new byte[8 << 20];
        new Random(5).NextBytes(sent);
        var (atNear, atFar) = (new byte[sent.Length], new byte[sent.Length]);
        await Task.WhenAll(
            SendAsync(_near), InPiecesAsync(atNear, 3, piece => _near.ReadExactlyAsync(piece, cancellation)),
            SendAsync(_far), InPiecesAsync(atFar, 6, piece => _far.ReadExactlyAsync(piece, cancellation)));
        Assert.That(atNear.AsSpan().SequenceEqual(sent) && atFar.AsSpan().SequenceEqual(sent));

        async Task SendAsync(LinkStream stream)
        {
            await InPiecesAsync(sent, 0, piece => stream.WriteAsync(piece, cancellation));
            await stream.FlushAsync(cancellation);
        }
    }

    [Test]
    public async Task A_peek_leaves_the_byte_and_the_end_follows_the_last(CancellationToken cancellation)
    {
        var peeking = _far.PeekAsync(cancellation);
        await _near.WriteAsync(new byte[] { 22, 3 }, cancellation);
        await _near.FlushAsync(cancellation);
        await _near.DisposeAsync();

        var read = new byte[10];
        Assert.That(await peeking, Is.EqualTo(22));
        Assert.That(read[..await _far.ReadAsync(read, cancellation)], Is.EqualTo(new byte[] { 22, 3 }));
        Assert.That(await _far.ReadAsync(read, cancellation), Is.Zero);
    }

    [Test]
    public async Task Cancelling_ends_only_its_own_wait(CancellationToken cancellation)
    {
        using var writer = new CancellationTokenSource();
        var reading = _near.ReadAsync(new byte[1], cancellation);
        var writing = _near.WriteAsync(new byte[16 << 20], writer.Token).AsTask();
        await writer.CancelAsync();
        Assert.That(() => writing.WaitAsync(TimeSpan.FromSeconds(60), cancellation), Throws.InstanceOf<OperationCanceledException>());

        await _far.WriteAsync(new byte[1], cancellation);
        await _far.FlushAsync(cancellation);
        Assert.That(await reading, Is.EqualTo(1));
    }

    [Test]
    public void Disposing_ends_both_waits(CancellationToken cancellation)
    {
        var reading = _near.ReadAsync(new byte[1], cancellation).AsTask();
        var writing = _near.WriteAsync(new byte[16 << 20], cancellation).AsTask();
        _near.Dispose();
        Assert.That(() => reading, Throws.TypeOf<IOException>());
        Assert.That(() => writing, Throws.TypeOf<IOException>());
    }

    private static async Task InPiecesAsync(Memory<byte> bytes, int first, Func<Memory<byte>, ValueTask> use)
    {
        for (var at = first; !bytes.IsEmpty; at++)
        {
            var length = Math.Min(Pieces[at % Pieces.Length], bytes.Length);
            await use(bytes[..length]);
            bytes = bytes[length..];
        }
    }
}
