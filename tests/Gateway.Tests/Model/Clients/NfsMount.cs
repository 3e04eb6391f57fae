using System.Net;
using System.Text;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Wire;
using Gateway.Tests.Model.Rules;

namespace Gateway.Tests.Model.Clients;

/// <summary>A mounted export. It caches nothing: each path is looked up from the root.</summary>
/// <param name="top">The directory of the volume that is exported.</param>
internal sealed class NfsMount(int port, string export, string top, Person person) : IClient, IDisposable
{
    /// <summary>The server must not take the calls of one mount for retransmissions of another's.</summary>
    private static uint _xids;

    private readonly NfsShare _share = NfsShare.Mount(
        new IPEndPoint(IPAddress.Loopback, port), port, export, Interlocked.Add(ref _xids, 1 << 20),
        RpcCredentials.Sys(person.Uid, person.Gid, person.Groups, "client"), Patience.Max);

    public Nfs3Handle Root => _share.Root;

    public long AvailableBytes => (long)Ask(_share.GetStatistics, reply => reply.Status).AvailableBytes;

    public Nfs3Handle Find(string path) => path[top.Length..].Split('/', StringSplitOptions.RemoveEmptyEntries)
        .Aggregate(Root, (directory, name) => Ask(() => _share.Lookup(directory, name), reply => reply.Status).Handle);

    public Nfs3Attributes Describe(Nfs3Handle handle) => Ask(() => _share.GetAttributes(handle), reply => reply.Status).Attributes!.Value;

    public List<(string Name, Nfs3Handle Handle, Nfs3Attributes Attributes)> List(Nfs3Handle directory)
    {
        var entries = new List<(string, Nfs3Handle, Nfs3Attributes)>();
        Patience.Insist(() =>
        {
            var page = _share.ReadDirPlus(directory, 0, 0, 64 << 10);
            Require(page.Status);
            if (!page.IsEndOfDirectory) throw new IOException("A small directory does not fit into one reply.");
            foreach (var entry in page)
            {
                var name = Encoding.UTF8.GetString(entry.Name);
                if (name is not ("." or "..")) entries.Add((name, entry.Handle!.Value, entry.Attributes!.Value));
            }
        });
        return entries;
    }

    public Content Read(string path) => Read(Find(path));

    public Content Read(Nfs3Handle file)
    {
        Content content = default;
        Patience.Insist(() =>
        {
            var read = _share.Read(file, 0, Content.HeadBytes);
            Require(read.Status);
            content = Content.Of(read.Content, (long)read.Attributes!.Value.Size);
        });
        return content;
    }

    public void Write(string path, Content content, uint mode)
    {
        var directory = Find(path.Parent());
        if (RefusedException.Catch(() => Set(path, new Nfs3SetAttributes { Size = 0 })) is { } refused)
        {
            if (refused.Refusal != Refusal.Missing) throw refused;
            Do(() => _share.Create(directory, path.Name(), mode).Status);
        }

        var file = Find(path);
        foreach (var (offset, bytes) in content.Blocks())
            Do(() => _share.Write(file, (ulong)offset, bytes.Span, Nfs3Stability.FileSync).Status);
    }

    /// <summary>Needs the right to write, and changes nothing.</summary>
    public void WriteNothing(string path) => Do(() => _share.Write(Find(path), 0, [], Nfs3Stability.Unstable).Status);

    public void MakeDirectory(string path, uint mode) => Do(() => _share.MkDir(Find(path.Parent()), path.Name(), mode).Status);

    public void Remove(string path, bool isDirectory) => Do(() =>
        (isDirectory ? _share.RemoveDirectory(Find(path.Parent()), path.Name()) : _share.Remove(Find(path.Parent()), path.Name())).Status);

    public void Rename(string from, string to) =>
        Do(() => _share.Rename(Find(from.Parent()), from.Name(), Find(to.Parent()), to.Name()).Status);

    public void Link(string from, string to) => Do(() => _share.Link(Find(from), Find(to.Parent()), to.Name()).Status);

    public void Set(string path, Nfs3SetAttributes attributes) => Do(() => _share.SetAttributes(Find(path), attributes).Status);

    public void Dispose() => _share.Dispose();

    private static void Do(Func<Nfs3Status> call) => Ask(call, status => status);

    private static T Ask<T>(Func<T> call, Func<T, Nfs3Status> statusOf)
    {
        T reply = default!;
        Patience.Insist(() => Require(statusOf(reply = call())));
        return reply;
    }

    private static void Require(Nfs3Status status)
    {
        if (status == Nfs3Status.Ok) return;
        var refusal = status switch
        {
            Nfs3Status.Access or Nfs3Status.NotOwner or Nfs3Status.ReadOnly => Refusal.Denied,
            Nfs3Status.NoEntry or Nfs3Status.Stale => Refusal.Missing,
            Nfs3Status.CrossDevice => Refusal.CrossDevice,
            Nfs3Status.QuotaExceeded => Refusal.QuotaExceeded,
            Nfs3Status.JukeBox => Refusal.Busy,
            _ => Refusal.Other,
        };
        throw new RefusedException(refusal, status.ToString());
    }
}
