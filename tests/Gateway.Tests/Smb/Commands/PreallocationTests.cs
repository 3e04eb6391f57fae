using Gateway.FileSystem;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.FileControl;
using Gateway.SmbClient;

namespace Gateway.Tests.Smb.Commands;

/// <summary>A program that sets the length first learns whether its file fits (MS-FSA 2.1.5.15.5).</summary>
public sealed class PreallocationTests : RequestHost
{
    private const byte StandardClass = 5;
    private const byte AllocationClass = 19;
    private const byte EndOfFileClass = 20;

    private long TooMuch => Store.Space.AvailableBytes + (1 << 20);

    [Test]
    public void More_than_is_free_is_refused([Values(AllocationClass, EndOfFileClass)] byte information, [Values("f", "f:s")] string name)
    {
        var file = Alice.CreateFile(name);
        Assert.That(Set(Alice, file, information, BitConverter.GetBytes(TooMuch)), Is.EqualTo(NtStatus.DiskFull));
        Assert.That(SizesOf(file), Is.EqualTo((0L, 0L)));
    }

    [Test]
    public void The_allocation_covers_the_size_also_after_the_close()
    {
        var file = Alice.CreateFile("f");
        Assert.That(Set(Alice, file, EndOfFileClass, BitConverter.GetBytes(5000L)), Is.EqualTo(NtStatus.Success));
        Alice.CloseFile(file);
        Assert.That(SizesOf(Alice.CreateFile("f")), Is.EqualTo((8192L, 5000L)));
        Assert.That(BitConverter.ToInt64(List(Alice, "")["f"], 48), Is.EqualTo(8192));
    }

    [Test]
    public void A_sparse_file_may_be_larger_but_must_stay_sparse_then()
    {
        var (file, size) = (Alice.CreateFile("f"), TooMuch);
        Assert.That(SetSparse(file, 1), Is.EqualTo(NtStatus.Success));
        Assert.That(Set(Alice, file, EndOfFileClass, BitConverter.GetBytes(size)), Is.EqualTo(NtStatus.Success));
        Assert.That(SetSparse(file, 0), Is.EqualTo(NtStatus.DiskFull));
        Assert.That(SizesOf(file), Is.EqualTo((0L, size)));
    }

    [Test]
    public async Task A_file_with_holes_from_NFS_can_be_shrunk_and_extended()
    {
        var file = Alice.CreateFile("f");
        await ChangeAsync(new AttributeChanges { Size = long.MaxValue }, "f");
        Assert.That(SizesOf(file).Allocation, Is.EqualTo(long.MaxValue - 4095));
        foreach (var size in new[] { TooMuch, TooMuch + 100 })
            Assert.That(Set(Alice, file, EndOfFileClass, BitConverter.GetBytes(size)), Is.EqualTo(NtStatus.Success));
    }

    private NtStatus SetSparse(SmbFileId file, byte value) =>
        Alice.Ask(Smb2Command.Ioctl, Bodies.Ioctl((uint)FileControlCode.SetSparse, file, [value])).Status;

    private (long Allocation, long Size) SizesOf(SmbFileId file)
    {
        var standard = Query(Alice, file, StandardClass);
        return (BitConverter.ToInt64(standard, 0), BitConverter.ToInt64(standard, 8));
    }
}
