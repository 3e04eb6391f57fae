using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Gateway.Identity.Kerberos;

/// <summary>A file that only this process has, and no disk. The library takes keys by path.</summary>
internal sealed partial class MemoryFile : IDisposable
{
    private const uint CloseOnExec = 1;

    private readonly SafeFileHandle _file;

    /// <exception cref="IOException">The process has too many open files.</exception>
    public MemoryFile(ReadOnlySpan<byte> content)
    {
        var descriptor = Create("kerberos", CloseOnExec);
        if (descriptor < 0) throw new IOException($"memfd_create: {Marshal.GetLastPInvokeErrorMessage()}");

        (_file, Path) = (new SafeFileHandle(descriptor, ownsHandle: true), $"/proc/self/fd/{descriptor}");
        RandomAccess.Write(_file, content, 0);
    }

    public string Path { get; }

    public void Dispose() => _file.Dispose();

    [LibraryImport("libc", EntryPoint = "memfd_create", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Create(string name, uint flags);
}
