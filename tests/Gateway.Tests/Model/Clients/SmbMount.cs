using System.Net;
using Gateway.Protocol.Smb2;
using Gateway.SmbClient;
using Gateway.Tests.Model.Rules;

namespace Gateway.Tests.Model.Clients;

/// <summary>A connected share. No file stays open between two calls.</summary>
internal sealed class SmbMount(int port, Person person, string password, string share) : IClient, IDisposable
{
    private const uint GenericRead = 0x120089;
    private const uint GenericWrite = 0x120116;
    private const uint ReadData = 1;
    private const uint WriteData = 2;
    private const uint Delete = 0x10000;
    private const uint ReadAttributes = 0x80;
    private const uint Open = 1;
    private const uint Create = 2;
    private const uint OverwriteIf = 5;
    private const uint DirectoryFile = 1;
    private const byte FileInformation = 1;
    private const byte RenameInformation = 10;
    private const byte LinkInformation = 11;
    private const byte DispositionInformation = 13;
    private const int EndOfFileAt = 48;

    private readonly SmbSession _session = Connect(new IPEndPoint(IPAddress.Loopback, port), person, password, share);

    /// <summary>Opens a file or directory, and changes nothing.</summary>
    public void Touch(string path, bool writes) => Use(path, writes ? WriteData : ReadData, Open, _ => { });

    public Content Read(string path)
    {
        Content content = default;
        Use(path, GenericRead, Open, opened =>
        {
            var read = Ask(Smb2Command.Read, Bodies.Read(opened.FileId, 0, Content.HeadBytes));
            content = Content.Of(read.Message.AsSpan(read.Body[2], (int)read.U32(4)), (long)opened.U64(EndOfFileAt));
        });
        return content;
    }

    public void Write(string path, Content content, uint mode) => Use(path, GenericWrite, OverwriteIf, opened =>
    {
        foreach (var (offset, bytes) in content.Blocks())
            Ask(Smb2Command.Write, Bodies.Write(opened.FileId, (ulong)offset, bytes.Span), (ushort)((bytes.Length + 0xFFFF) >> 16));
        Ask(Smb2Command.Flush, Bodies.Flush(opened.FileId));
    });

    public void MakeDirectory(string path, uint mode) => Use(path, ReadAttributes, Create, _ => { }, DirectoryFile);

    public void Remove(string path, bool isDirectory) => Set(path, Delete, DispositionInformation, [1]);

    public void Rename(string from, string to) => Set(from, Delete, RenameInformation, Bodies.RenameContent(Spell(to), replace: true));

    public void Link(string from, string to) => Set(from, ReadAttributes, LinkInformation, Bodies.RenameContent(Spell(to), replace: false));

    public void Dispose() => _session.Dispose();

    private static SmbSession Connect(IPEndPoint server, Person person, string password, string share)
    {
        if (person != Person.Nobody) return SmbSession.Open(server, person.Name, password, share, new() { ReplyMax = Patience.Max });

        var session = new SmbSession(server, new() { ReplyMax = Patience.Max });
        session.Negotiate();
        session.LogOn("guest", "").Require(NtStatus.Success);
        session.Connect(share).Require(NtStatus.Success);
        return session;
    }

    private static string Spell(string path) => path[1..].Replace('/', '\\');

    private static Refusal RefusalOf(NtStatus status) => status switch
    {
        NtStatus.AccessDenied => Refusal.Denied,
        NtStatus.ObjectNameNotFound or NtStatus.ObjectPathNotFound => Refusal.Missing,
        NtStatus.NotSameDevice => Refusal.CrossDevice,
        NtStatus.InsufficientServerResources or NtStatus.ServerUnavailable => Refusal.Busy,
        _ => Refusal.Other,
    };

    private void Set(string path, uint access, byte information, byte[] value) =>
        Use(path, access, Open, opened => Ask(Smb2Command.SetInfo, Bodies.SetInfo(opened.FileId, FileInformation, information, value)));

    private void Use(string path, uint access, uint disposition, Action<SmbReply> use, uint options = 0)
    {
        var opened = Ask(Smb2Command.Create, Bodies.Create(Spell(path), access, disposition, options));
        var refused = RefusedException.Catch(() => use(opened));
        var closed = _session.Ask(Smb2Command.Close, Bodies.Close(opened.FileId));
        if (refused is not null) throw refused;
        closed.Require(NtStatus.Success);
    }

    private SmbReply Ask(Smb2Command command, byte[] body, ushort charge = 1)
    {
        SmbReply reply = null!;
        Patience.Insist(() =>
        {
            reply = _session.Ask(command, body, charge);
            if (reply.Status != NtStatus.Success) throw new RefusedException(RefusalOf(reply.Status), $"{command}: {reply.Status}");
        });
        return reply;
    }
}
