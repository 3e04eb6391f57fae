using System.Net;
using System.Net.Sockets;
using Gateway.Protocol.Smb2;
using Gateway.SmbClient;

namespace Gateway.Lab.Life.Clients;

/// <summary>A share without durable handles. After a lost connection it logs on again, and repeats the whole call.</summary>
internal sealed class SmbDrive(LabNetwork network, IPEndPoint server, string user, string password, string share = "files") : IDrive
{
    private const uint DeleteAccess = 0x1_0080;
    private const uint OpenExisting = 1;
    private const byte FileInformation = 1;
    private const byte RenameInformation = 10;
    private const byte DispositionInformation = 13;
    private const uint ReadBytesMax = 1 << 20;
    private const int PauseMilliseconds = 100;

    // What a gateway says while it takes or loses the volume, or while space is short.
    private static readonly NtStatus[] Passing =
    [
        NtStatus.UserSessionDeleted, NtStatus.NetworkNameDeleted, NtStatus.BadNetworkName, NtStatus.InsufficientResources,
        NtStatus.InsufficientServerResources, NtStatus.FileNotAvailable, NtStatus.ShareUnavailable, NtStatus.DiskFull,
    ];

    private SmbSession? _session;
    private ulong _lastSession;

    public void Write(string path, long offset, ReadOnlyMemory<byte> content, CancellationToken stop) => Repeat(path, (session, _) =>
    {
        var file = session.CreateFile(NameOf(path));
        session.WriteFile(file, (ulong)offset, content.Span);
        session.Ask(Smb2Command.Flush, Bodies.Flush(file)).Require(NtStatus.Success);
        session.CloseFile(file);
    }, stop);

    /// <summary>Creates a file as a scanner does: each attempt takes a new name.</summary>
    public void Add(Func<string> nextName, CancellationToken stop) => Repeat(share, (session, _) => session.WriteAll(nextName(), "page"u8), stop);

    public byte[] Read(string path, CancellationToken stop)
    {
        byte[] content = [];
        Repeat(path, (session, _) => content = session.ReadAll(NameOf(path), ReadBytesMax), stop);
        return content;
    }

    public void Rename(string from, string to, CancellationToken stop) =>
        TakeName(from, RenameInformation, Bodies.RenameContent(NameOf(to), replace: false), stop);

    public void Remove(string path, CancellationToken stop) => TakeName(path, DispositionInformation, [1], stop);

    public void Dispose() => _session?.Dispose();

    private static string NameOf(string path) => path.Replace('/', '\\');

    private void TakeName(string path, byte information, byte[] value, CancellationToken stop) => Repeat(path, (session, isRepeated) =>
    {
        // An attempt without a reply may have done it.
        if (isRepeated && !session.Exists(NameOf(path))) return;

        var file = session.CreateFile(NameOf(path), DeleteAccess, OpenExisting);
        session.Ask(Smb2Command.SetInfo, Bodies.SetInfo(file, FileInformation, information, value)).Require(NtStatus.Success);
        session.CloseFile(file);
    }, stop);

    private void Repeat(string path, Action<SmbSession, bool> call, CancellationToken stop)
    {
        for (var isRepeated = false; ; isRepeated = true)
        {
            stop.ThrowIfCancellationRequested();
            try
            {
                call(_session ?? LogOn(), isRepeated);
                return;
            }
            catch (SmbStatusException refused) when (!Passing.Contains(refused.Status) && !(isRepeated && refused.Status == NtStatus.DeletePending))
            {
                throw new DriveException(path, refused.Status);
            }
            catch (Exception lost) when (lost is IOException or SocketException)
            {
                _session?.Dispose();
                _session = null;
                stop.WaitHandle.WaitOne(PauseMilliseconds);
            }
        }
    }

    private SmbSession LogOn()
    {
        _session = new SmbSession(ClientSocket.Connect(network, server), new SmbSessionOptions { ReplyMax = ClientSocket.ReplyMax });
        _session.Negotiate();
        _session.LogOn(user, password, _lastSession).Require(NtStatus.Success);
        _lastSession = _session.SessionId;
        _session.Connect(share).Require(NtStatus.Success);
        return _session;
    }
}
