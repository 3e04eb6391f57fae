using System.Buffers.Binary;
using System.Net;
using System.Security.Cryptography;
using Gateway.FileSystem;
using Gateway.Protocol.Nlm4;
using Gateway.Replication.Store;

namespace Gateway.Tests.Nfs.Locks;

/// <summary>Rows of locks, shares and hosts as version 1.0 wrote them: without the number of the client in its index.</summary>
[TestFixture]
internal sealed class ReleasedLockRowsTests : LockFixture
{
    private const int State = 7;

    [TestCase(State, Nlm4Status.Denied, Description = "the restart before these locks, late")]
    [TestCase(State + 2, Nlm4Status.Granted)]
    [TestCase(State - 4, Nlm4Status.Granted, Description = "its number went back")]
    public async Task A_notice_counts_for_them(int notice, Nlm4Status expected)
    {
        await WriteAsync();
        await RestartAsync();
        Assert.That((await Two.TestAsync(Handle, 5, 1)).Status, Is.EqualTo(Nlm4Status.Denied));
        Assert.That(await Two.ShareAsync(Handle, Nlm4ShareBits.Write, Nlm4ShareBits.None), Is.EqualTo(Nlm4Status.Denied));
        await One.NotifyAsync(notice);

        Assert.That((await Two.TestAsync(Handle, 5, 1)).Status, Is.EqualTo(expected));
        Assert.That(await Two.ShareAsync(Handle, Nlm4ShareBits.Write, Nlm4ShareBits.None), Is.EqualTo(expected));
    }

    [Test]
    public async Task They_keep_the_number_of_then()
    {
        await WriteAsync();
        await RestartAsync();
        One.State = State + 2;
        Assert.That(await One.LockAsync(Handle, 20, 1), Is.EqualTo(Nlm4Status.Granted));
        await One.NotifyAsync(State + 2);

        Assert.That((await Two.TestAsync(Handle, 5, 1)).Status, Is.EqualTo(Nlm4Status.Granted), "it was taken before the restart");
        Assert.That((await Two.TestAsync(Handle, 20, 1)).Status, Is.EqualTo(Nlm4Status.Denied));
    }

    [Test]
    public async Task Their_owner_gives_them_up()
    {
        await WriteAsync();
        await RestartAsync();
        Assert.That(await One.UnlockAsync(Handle, 0, 0), Is.EqualTo(Nlm4Status.Granted));
        Assert.That((await Two.TestAsync(Handle, 0, 0)).Status, Is.EqualTo(Nlm4Status.Granted));
    }

    // Bytes 0 to 9 for process 1 of the first client, and a share that denies writing.
    private async Task WriteAsync()
    {
        var found = await Tree.Directories.LookupAsync(Tree.Root, "file"u8, Caller.Root);
        var address = new byte[] { 127, 0, 0, 2 };
        byte[] client = [1, .. new IPAddress(address).MapToIPv6().GetAddressBytes(), .. SHA256.HashData("one.example"u8)[..16]];
        var id = new byte[16];
        BinaryPrimitives.WriteUInt64BigEndian(id, found.Attributes.Inode.Number);
        id[15] = 1;
        byte[] owner = [(byte)client.Length, .. client, 0, 0, 0, 1, .. "1@one.example"u8];
        byte[] sharer = [(byte)client.Length, .. client, 0, 0, 0, 0, .. "dos"u8];
        await PutAsync(
            ([(byte)'L', .. id], [1, 1, 0, 0, 0, 0, 0, 0, 0, 0, 9, 0, 0, 0, 0, 0, 0, 0, .. owner]),
            ([(byte)'O', (byte)client.Length, .. client, (byte)'L', .. id], []),
            ([(byte)'H', .. id], [1, 1, 2, .. sharer]),
            ([(byte)'O', (byte)client.Length, .. client, (byte)'H', .. id], []),
            ([(byte)'M', .. client], [State, 0, 0, 0, 4, .. address, .. "one.example"u8]));
    }

    private async Task PutAsync(params (byte[] Key, byte[] Value)[] rows) =>
        Assert.That(await Store.ExecuteAsync(new RowsMutation(rows)), Is.EqualTo(StoreOutcome.Ok));

    private sealed class RowsMutation((byte[] Key, byte[] Value)[] rows) : Mutation
    {
        public override void Execute(MutationContext context)
        {
            foreach (var (key, value) in rows) context.Put(key, value);
        }
    }
}
