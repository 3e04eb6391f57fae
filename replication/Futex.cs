using System.Runtime.InteropServices;

namespace Gateway.Replication;

/// <summary>futex(2), for the threads of this process.</summary>
internal static unsafe partial class Futex
{
    private const int WaitPrivate = 128;
    private const int WakePrivate = 129;

    private const int Interrupted = 4;
    private const int WouldBlock = 11;
    private const int TimedOut = 110;

    /// <summary>The C library has no function for this system call.</summary>
    private static readonly long CallNumber = RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => 202,
        Architecture.Ppc64le => 221,
        Architecture.S390x => 238,
        _ => 98,
    };

    public static void Wake(int* word, int threads)
    {
        if (SystemCall(CallNumber, word, WakePrivate, threads, null) < 0) throw Failure();
    }

    /// <summary>Sleeps if the word is 0. It may return early, so the caller checks its condition again.</summary>
    /// <param name="longest">Null for no time limit.</param>
    public static void WaitWhileZero(int* word, Duration* longest)
    {
        if (SystemCall(CallNumber, word, WaitPrivate, 0, longest) == 0) return;
        if (Marshal.GetLastPInvokeError() is not (WouldBlock or Interrupted or TimedOut)) throw Failure();
    }

    private static InvalidOperationException Failure() =>
        new($"futex failed: {Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError())}");

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial long SystemCall(long number, int* word, long operation, long value, Duration* longest);

    /// <summary>struct timespec of 64-bit Linux.</summary>
    public readonly struct Duration(TimeSpan time)
    {
        public readonly long Seconds = time.Ticks / TimeSpan.TicksPerSecond;
        public readonly long Nanoseconds = time.Ticks % TimeSpan.TicksPerSecond * TimeSpan.NanosecondsPerTick;
    }
}
