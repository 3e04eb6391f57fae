using System.ComponentModel;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Gateway.Cli.Calls;

/// <summary>Asks the kernel whether SIGINT or SIGTERM has arrived since the latch was created.</summary>
/// <remarks>
/// The runtime passes a signal through several threads, so its handlers run some time later. With <c>SA_RESETHAND</c> the kernel keeps
/// the record: a signal that has arrived is either still pending or has reset its handler. So a second signal kills the process.
/// </remarks>
internal sealed partial class SignalLatch
{
    private const int SigInt = 2;
    private const int SigTerm = 15;
    private const int SigBlock = 0;
    private const int SigSetMask = 2;
    private const nint SigDefault = 0;
    private const nint SigIgnore = 1;
    private const uint ResetHandler = 0x8000_0000;

    private readonly List<int> _signals = [];

    public SignalLatch()
    {
        foreach (var signal in (int[])[SigInt, SigTerm])
        {
            var action = ReadAction(signal);
            if (action.Handler is SigDefault or SigIgnore) continue;

            action.Flags |= ResetHandler;
            if (SetAction(signal, action, 0) != 0) throw new Win32Exception();
            _signals.Add(signal);
        }
    }

    // In this order, because a pending signal may be delivered between the two calls.
    public bool IsSet => _signals.Exists(signal => IsPending(signal) || ReadAction(signal).Handler == SigDefault);

    // sigpending reports only the signals that the calling thread blocks. One that was blocked from the start will never be delivered.
    private static bool IsPending(int signal)
    {
        var only = default(SignalSet);
        only[0] = 1UL << (signal - 1);
        if (SetMask(SigBlock, only, out var before) != 0 || GetPending(out var pending) != 0 || SetMask(SigSetMask, before, out _) != 0)
        {
            throw new Win32Exception();
        }

        return (pending[0] & only[0] & ~before[0]) != 0;
    }

    private static SignalAction ReadAction(int signal) => GetAction(signal, 0, out var action) == 0 ? action : throw new Win32Exception();

    [LibraryImport("libc", EntryPoint = "sigaction", SetLastError = true)]
    private static partial int GetAction(int signal, nint none, out SignalAction action);

    [LibraryImport("libc", EntryPoint = "sigaction", SetLastError = true)]
    private static partial int SetAction(int signal, in SignalAction action, nint none);

    [LibraryImport("libc", EntryPoint = "sigprocmask", SetLastError = true)]
    private static partial int SetMask(int how, in SignalSet signals, out SignalSet before);

    [LibraryImport("libc", EntryPoint = "sigpending", SetLastError = true)]
    private static partial int GetPending(out SignalSet signals);

    /// <summary><c>struct sigaction</c> on x86-64 and ARM64.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct SignalAction
    {
        public nint Handler;
        public SignalSet Mask;
        public uint Flags;
        public nint Restorer;
    }

    [InlineArray(16)]
    private struct SignalSet
    {
        private ulong _word;
    }
}
