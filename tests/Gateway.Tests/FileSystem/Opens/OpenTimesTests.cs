using System.Buffers;
using Gateway.FileSystem;
using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Security;

namespace Gateway.Tests.FileSystem.Opens;

/// <summary>A write time that is set or frozen belongs to its open (MS-FSA 2.1.4.17).</summary>
[TestFixture]
public sealed class OpenTimesTests : OpenFixture
{
    private static readonly Timestamp Past = new(5);
    private static readonly string[] Changes = ["write", "buffer", "grow", "cut", "allocate", "zero", "clone"];

    [Test]
    public async Task TheOpenThatHasSetItKeepsIt([ValueSource(nameof(Changes))] string change, [Values("f", "f:s")] string path)
    {
        var open = await DatedAsync(path, Past);
        await ChangeAsync(open, change);
        Assert.That(await TimeAsync(open), Is.EqualTo(Past));
        await OkAsync(open.Data.FlushAsync());
        Advance(5);
        await open.CloseAsync();
        Assert.That(await TimeAsync(open), Is.EqualTo(Past));
    }

    [Test]
    public async Task OtherOpensChangeIt([ValueSource(nameof(Changes))] string change, [Values("f", "f:s")] string path)
    {
        await DatedAsync(path, Past);
        var other = await OpenAsync(NewClient(), path);
        await ChangeAsync(other, change);
        await OkAsync(other.Data.FlushAsync());
        Assert.That(await TimeAsync(other), Is.GreaterThan(Past));
    }

    [Test]
    public async Task AWriteWithoutAnOpenChangesItAtOnce(
        [Values(WriteStability.Unstable, WriteStability.FileSync)] WriteStability stability, [Values(5, long.MaxValue)] long time)
    {
        var open = await DatedAsync("f", new Timestamp(time));
        await WriteAsync(open.File, 0, [1], stability);
        var written = await TimeAsync(open);
        Assert.That(written, Is.Not.EqualTo(new Timestamp(time)));

        // Both writes may share a buffer.
        Advance(1);
        await ChangeAsync(open, "buffer");
        Assert.That(await TimeAsync(open), Is.EqualTo(written));
        await OkAsync(open.Data.FlushAsync());
        Assert.That(await TimeAsync(open), Is.EqualTo(written));
    }

    [Test]
    public async Task ABufferedWriteStaysFrozenWhenItsOpenThaws()
    {
        var open = await DatedAsync("f", Past);
        await ChangeAsync(open, "buffer");
        open.Times.KeepWriteTime(false);
        await OkAsync(open.Data.FlushAsync());
        Assert.That(await TimeAsync(open), Is.EqualTo(Past));
        await ChangeAsync(open, "write");
        Assert.That(await TimeAsync(open), Is.GreaterThan(Past));
    }

    [Test]
    public async Task AnEarlierBufferedWriteToAStreamDoesNotUndoIt()
    {
        var stream = await OpenAsync(NewClient(), "f:s");
        await ChangeAsync(stream, "buffer");
        var open = await DatedAsync("f", Past);
        await OkAsync(stream.Data.FlushAsync());
        Assert.That(await TimeAsync(open), Is.EqualTo(Past));
    }

    [Test]
    public async Task StreamsThatAreCopiedForTheOpenKeepIt()
    {
        var open = await DatedAsync("f", Past);
        var stream = await open.Streams.OpenAsync(Bytes("s"), AccessMask.WriteData, OpenDisposition.OpenIf);
        await ChangeAsync(stream.Open!, "write");
        Assert.That(await TimeAsync(open), Is.EqualTo(Past));
    }

    private async Task<Timestamp> TimeAsync(Open open) => (await AttributesAsync(open.File)).ModifyTime;

    private async Task<Open> DatedAsync(string path, Timestamp time)
    {
        var open = await OpenAsync(NewClient(), path);
        await WriteAsync(open, "content");
        await OkAsync(open.Attributes.SetAsync(new() { ModifyTime = TimeChange.To(time) }));
        return open;
    }

    private static async Task ChangeAsync(Open open, string change) => Assert.That(
        change switch
        {
            "write" => (await open.Data.WriteAsync(0, new ReadOnlySequence<byte>([1]), WriteStability.FileSync)).Status,
            "buffer" => (await open.Data.WriteAsync(0, new ReadOnlySequence<byte>([1]), WriteStability.Unstable)).Status,
            "grow" => await open.Attributes.SetAsync(new() { Size = 100 }),
            "cut" => await open.Attributes.SetAsync(new() { Size = 1 }),
            "allocate" => await open.Data.AllocateAsync(1),
            "zero" => await open.Data.ZeroRangeAsync(0, 2),
            _ => await open.Data.CloneRangeAsync(open, 0, 4, 2),
        },
        Is.EqualTo(FileStatus.Ok));
}
