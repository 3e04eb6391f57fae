using System.Buffers.Binary;
using System.Net;
using System.Text;
using Gateway.Lab.Scenarios.Load;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Wire;

namespace Gateway.Lab.Life.Clients;

/// <summary>A hard mount. It keeps the handle of the root for the whole life.</summary>
internal sealed class NfsDrive(LabNetwork network, IPEndPoint server, Nfs3Handle root, uint firstXid) : IDrive
{
    private const uint ReadBytesMax = 1 << 20;
    private const int FullPauseMilliseconds = 200;

    private readonly HardMount _mount = new(address => ClientSocket.Connect(network, address), [server], firstXid, ClientSocket.ReplyMax);

    public void Write(string path, long offset, ReadOnlyMemory<byte> content, CancellationToken stop)
    {
        var file = Create(path, stop);
        var result = Ask(path, Nfs3Procedure.Write, writer => new WriteArgs
        {
            Handle = file.Span,
            Offset = (ulong)offset,
            Count = (uint)content.Length,
            Stability = Nfs3Stability.FileSync,
            Content = content.Span,
        }.Write(writer), stop);
        if (!WriteRes.TryParse(result, out var written) || written.Count != content.Length) throw Garbled(path);
    }

    public byte[] Read(string path, CancellationToken stop)
    {
        var file = Find(path, stop);
        using var content = new MemoryStream();
        while (true)
        {
            var result = Ask(
                path, Nfs3Procedure.Read, writer => new ReadArgs { Handle = file.Span, Offset = (ulong)content.Length, Count = ReadBytesMax }.Write(writer), stop);
            if (!ReadRes.TryParse(result, out var read)) throw Garbled(path);
            content.Write(read.Content);
            if (read.IsEndOfFile) return content.ToArray();
        }
    }

    public void Rename(string from, string to, CancellationToken stop)
    {
        var (source, target) = (Find(ParentOf(from), stop), Find(ParentOf(to), stop));
        Ask(from, Nfs3Procedure.Rename, writer => new RenameArgs
        {
            From = NfsShare.Where(source, Path.GetFileName(from)),
            To = NfsShare.Where(target, Path.GetFileName(to)),
        }.Write(writer), stop);
    }

    public void Remove(string path, CancellationToken stop)
    {
        var directory = Find(ParentOf(path), stop);
        Ask(path, Nfs3Procedure.Remove, writer => NfsShare.Where(directory, Path.GetFileName(path)).Write(writer), stop);
    }

    /// <summary>Makes a symbolic link in the root.</summary>
    public void Link(string name, string target, CancellationToken stop) =>
        Ask(name, Nfs3Procedure.SymLink, writer => new SymLinkArgs { Where = NfsShare.Where(root, name), Path = Encoding.UTF8.GetBytes(target) }.Write(writer), stop);

    /// <summary>The names in a directory.</summary>
    public List<string> List(string path, CancellationToken stop)
    {
        var (directory, names, cookie, verifier) = (Find(path, stop), new List<string>(), 0UL, 0UL);
        while (true)
        {
            var result = Ask(path, Nfs3Procedure.ReadDirPlus, writer => new ReadDirPlusArgs
            {
                Directory = directory.Span,
                Cookie = cookie,
                CookieVerifier = verifier,
                DirectoryCount = ReadBytesMax,
                CountMax = ReadBytesMax,
            }.Write(writer), stop);
            if (!DirectoryListRes.TryParse(result, plus: true, out var page)) throw Garbled(path);
            foreach (var entry in page)
            {
                cookie = entry.Cookie;
                names.Add(Encoding.UTF8.GetString(entry.Name));
            }

            verifier = page.CookieVerifier;
            if (page.IsEndOfDirectory) return [.. names.Except([".", ".."])];
        }
    }

    /// <summary>What <c>df</c> shows.</summary>
    public long AvailableBytes(CancellationToken stop) =>
        FsStatRes.TryParse(Ask("/", Nfs3Procedure.FsStat, writer => new HandleArgs { Handle = root.Span }.Write(writer), stop), out var space)
            ? (long)space.AvailableBytes
            : throw Garbled("/");

    public void Dispose() => _mount.Dispose();

    private static string ParentOf(string path) => Path.GetDirectoryName(path)!;

    private static DriveException Garbled(string path) => new($"the reply for {path} is wrong", Nfs3Status.IO);

    private Nfs3Handle Create(string path, CancellationToken stop)
    {
        var directory = Find(ParentOf(path), stop);
        var result = Ask(path, Nfs3Procedure.Create, writer => new CreateArgs
        {
            Where = NfsShare.Where(directory, Path.GetFileName(path)),
            Mode = Nfs3CreateMode.Unchecked,
            Attributes = new Nfs3SetAttributes { Mode = ScenarioTree.FileMode },
        }.Write(writer), stop);
        return NewObjectRes.TryParse(result, out var created) ? created.Handle ?? Find(path, stop) : throw Garbled(path);
    }

    private Nfs3Handle Find(string path, CancellationToken stop)
    {
        if (path.Length == 0) return root;

        var directory = Find(ParentOf(path), stop);
        var result = Ask(path, Nfs3Procedure.Lookup, writer => NfsShare.Where(directory, Path.GetFileName(path)).Write(writer), stop);
        return LookupRes.TryParse(result, out var found) ? found.Handle : throw Garbled(path);
    }

    private ReadOnlySpan<byte> Ask(string path, Nfs3Procedure procedure, Action<XdrWriter> write, CancellationToken stop)
    {
        while (true)
        {
            var result = _mount.Ask(procedure, write, stop);
            stop.ThrowIfCancellationRequested();
            var status = (Nfs3Status)BinaryPrimitives.ReadUInt32BigEndian(result);
            if (status == Nfs3Status.Ok) return result;
            if (status != Nfs3Status.NoSpace) throw new DriveException($"{procedure} {path}", status);
            stop.WaitHandle.WaitOne(FullPauseMilliseconds);
        }
    }
}
