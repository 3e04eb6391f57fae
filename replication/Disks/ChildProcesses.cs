using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Gateway.Replication.Disks;

/// <summary>
/// Starts programs that inherit nothing but their standard streams: neither what a library opens for itself, nor what this
/// process was given by its own parent.
/// </summary>
public static partial class ChildProcesses
{
    private const int SetDescriptorFlags = 2;
    private const int CloseOnExec = 1;

    /// <summary>Held while a program is started, and while a library opens files that one would inherit.</summary>
    internal static Lock Starting { get; } = new();

    /// <exception cref="System.ComponentModel.Win32Exception">It cannot be started.</exception>
    public static void Start(Process process)
    {
        ArgumentNullException.ThrowIfNull(process);
        lock (Starting)
        {
            foreach (var descriptor in Directory.EnumerateFileSystemEntries("/proc/self/fd"))
            {
                // One that was closed meanwhile causes an error, but cannot be inherited either.
                var number = int.Parse(Path.GetFileName(descriptor.AsSpan()), CultureInfo.InvariantCulture);
                if (number > 2) _ = Control(number, SetDescriptorFlags, CloseOnExec);
            }

            process.Start();
        }
    }

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(int descriptor, int command, int argument);
}
