using System.Diagnostics;

namespace Gateway.Replication.Tests.Rows;

/// <summary>
/// A file system whose reads can be held up. Its image is on another one, which is frozen. The loop device then waits in a write, and
/// takes no further request.
/// </summary>
internal sealed class StallingDisk : IDisposable
{
    // A process of its own, which thaws the disk even if this one stands still or dies.
    private const string Script = """
        requests=/sys/dev/block/$(mountpoint -d "$2")/inflight
        await() { until grep -Eq "$1" "$requests"; do ((SECONDS < 60)) || exit 1; sleep 0.01; done; }
        dd if=/dev/zero of="$2/block" bs=4k count=1 status=none
        sync -f "$2"
        fsfreeze -f "$1"
        trap 'fsfreeze -u "$1"; wait' EXIT
        dd if=/dev/zero of="$2/block" bs=4k count=1 status=none oflag=direct conv=notrunc &
        await ' [1-9][0-9]*$'
        echo stalled
        await '^ *[1-9]'
        echo reading
        read -rt 30
        """;

    private readonly SmallFileSystem _outer = new("ext4", 96);
    private readonly SmallFileSystem _inner;
    private Process? _stall;

    public StallingDisk() => _inner = new SmallFileSystem(_outer, "ext4", 48);

    public string Path => _inner.Path;

    public void Stall()
    {
        _stall = Process.Start(
            new ProcessStartInfo("bash", ["-ec", Script, "-", _outer.Path, Path]) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        Assert.That(_stall.StandardOutput.ReadLine(), Is.EqualTo("stalled"));
    }

    public void AwaitRead() => Assert.That(_stall!.StandardOutput.ReadLine(), Is.EqualTo("reading"));

    /// <summary>False if the stall has ended by itself, after half a minute.</summary>
    public bool Resume()
    {
        _stall!.StandardInput.Close();
        _stall.WaitForExit();

        // The status of "read" is above 128 after its timeout.
        return _stall.ExitCode <= 128;
    }

    public void Dispose()
    {
        if (_stall is not null) Resume();
        _stall?.Dispose();
        _inner.Dispose();
        _outer.Dispose();
    }
}
