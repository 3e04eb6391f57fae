using System.Buffers.Binary;
using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Gateway.Replication;

/// <summary>What a socket is ready for, as epoll(7) names it.</summary>
[Flags]
public enum Readiness : uint
{
    None = 0,
    Read = 1,
    Write = 4,

    /// <summary>EPOLLERR and EPOLLHUP, which are reported without being asked for.</summary>
    Failure = 8 | 16,
}

/// <summary>An epoll instance. A socket is reported once, to one thread, each time that it is armed.</summary>
/// <remarks>Any thread.</remarks>
internal sealed unsafe partial class Epoll : IDisposable
{
    private const int CloseOnExec = 0x80000;
    private const int Add = 1;
    private const int Modify = 3;
    private const uint OneShot = 1 << 30;
    private const int Interrupted = 4;
    private const int EventBytesMax = 16;

    /// <summary>struct epoll_event is packed on x86-64 only.</summary>
    private static readonly int TokenOffset = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 4 : 8;

    private readonly SafeFileHandle _handle = Create(CloseOnExec);

    public Epoll()
    {
        if (_handle.IsInvalid) throw new Win32Exception(Marshal.GetLastPInvokeError());
    }

    /// <summary>Returns false if the kernel has no memory for the socket. Closing the socket removes it.</summary>
    /// <param name="token">What <see cref="Wait"/> returns for it.</param>
    /// <param name="isKnown">The socket was armed before.</param>
    public bool TryArm(SafeHandle socket, long token, Readiness wanted, bool isKnown)
    {
        var request = stackalloc byte[EventBytesMax];
        BinaryPrimitives.WriteUInt32LittleEndian(new Span<byte>(request, sizeof(uint)), (uint)wanted | OneShot);
        BinaryPrimitives.WriteInt64LittleEndian(new Span<byte>(request + TokenOffset, sizeof(long)), token);
        return Control(_handle, isKnown ? Modify : Add, socket, request) == 0;
    }

    /// <summary>Sleeps until a socket is ready. Takes only one, so that the next need not wait for this thread.</summary>
    public (long Token, Readiness Ready) Wait()
    {
        var found = stackalloc byte[EventBytesMax];
        while (WaitForEvents(_handle, found, 1, -1) != 1)
        {
            if (Marshal.GetLastPInvokeError() is var error and not Interrupted) throw new Win32Exception(error);
        }

        return (
            BinaryPrimitives.ReadInt64LittleEndian(new Span<byte>(found + TokenOffset, sizeof(long))),
            (Readiness)BinaryPrimitives.ReadUInt32LittleEndian(new Span<byte>(found, sizeof(uint))));
    }

    public void Dispose() => _handle.Dispose();

    [LibraryImport("libc", EntryPoint = "epoll_create1", SetLastError = true)]
    private static partial SafeFileHandle Create(int flags);

    [LibraryImport("libc", EntryPoint = "epoll_ctl", SetLastError = true)]
    private static partial int Control(SafeFileHandle epoll, int operation, SafeHandle socket, byte* request);

    [LibraryImport("libc", EntryPoint = "epoll_wait", SetLastError = true)]
    private static partial int WaitForEvents(SafeFileHandle epoll, byte* found, int count, int milliseconds);
}
