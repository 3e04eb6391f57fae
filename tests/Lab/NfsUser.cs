using System.Net;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Wire;

namespace Gateway.Lab;

/// <summary>A user who saves and reads whole files in the root of <c>/files</c>. It hears when there is no space, and has no cache.</summary>
internal sealed class NfsUser(LabNetwork network, string server, uint uid) : IDisposable
{
    public const int BlockBytes = 1 << 20;

    /// <summary>The server would answer a repeated id with its recorded reply.</summary>
    private static uint _firstXid = 0xF000_0000;

    private readonly NfsShare _share = network.Enter(() => NfsShare.Mount(
        new IPEndPoint(IPAddress.Parse(server), Nasgate.NfsPort), Nasgate.NfsPort, "/files", Interlocked.Add(ref _firstXid, 1 << 20),
        RpcCredentials.Sys(uid, uid, [], "user"), TimeSpan.FromSeconds(60)));

    /// <summary>What <c>df</c> shows to this user.</summary>
    public int AvailableMebibytes => (int)(_share.GetStatistics().AvailableBytes / BlockBytes);

    /// <summary>Creates the file, or overwrites it in place. Returns the status of the first call that fails.</summary>
    /// <param name="seed">Decides the content.</param>
    public Nfs3Status Save(string name, int mebibytes, int seed) => Jukebox.Repeat(() =>
    {
        var created = _share.Lookup(_share.Root, name) is { Status: Nfs3Status.Ok } ? Nfs3Status.Ok : _share.Create(_share.Root, name, 0x1B6).Status;
        if (created != Nfs3Status.Ok) return created;

        var (file, block) = (Find(name), BlockOf(seed));
        for (var at = 0; at < mebibytes; at++)
        {
            var status = _share.Write(file, (ulong)at * BlockBytes, block, Nfs3Stability.Unstable).Status;
            if (status != Nfs3Status.Ok) return status;
        }

        return _share.Commit(file).Status;
    });

    /// <summary>False if the file cannot be read whole. Other bytes than those that were saved are an error.</summary>
    public bool CanRead(string path, int mebibytes, int seed)
    {
        var (file, block) = (Find(path), BlockOf(seed));
        return Enumerable.Range(0, mebibytes).All(at =>
        {
            var read = _share.Read(file, (ulong)at * BlockBytes, BlockBytes);
            Assert.That(read.Status != Nfs3Status.Ok || read.Content.SequenceEqual(block), $"Block {at} of {path} has other bytes.");
            return read.Status == Nfs3Status.Ok;
        });
    }

    public void Remove(string name) => Assert.That(_share.Remove(_share.Root, name).Status, Is.EqualTo(Nfs3Status.Ok), name);

    public void Dispose() => _share.Dispose();

    private static byte[] BlockOf(int seed)
    {
        var block = new byte[BlockBytes];
        new Random(seed).NextBytes(block);
        return block;
    }

    private Nfs3Handle Find(string path) => path.Split('/').Aggregate(_share.Root, (directory, name) => _share.Lookup(directory, name).Handle);
}
