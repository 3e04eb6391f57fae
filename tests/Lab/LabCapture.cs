using System.Globalization;

namespace Gateway.Lab;

/// <summary>Records the NFS traffic at the bridge of a lab, and has tshark decode it: a reader that shares no code with ours.</summary>
internal sealed class LabCapture : IDisposable
{
    private const int Grace = 10_013;

    private static readonly TimeSpan StepMax = TimeSpan.FromMinutes(10);

    private readonly HostProcess _recorder;
    private readonly string _file;

    private LabCapture(HostProcess recorder, string file) => (_recorder, _file) = (recorder, file);

    public static async Task<LabCapture> StartAsync(LabNetwork network, LabDirectory directory)
    {
        var file = directory["nfs.pcapng"];
        var recorder = new HostProcess([.. network.Prefix, "dumpcap", "-q", "-i", "br0", "-B", "128", "-f", $"tcp port {Nasgate.NfsPort}", "-w", file]);
        await recorder.LineAsync("File:", StepMax);
        return new LabCapture(recorder, file);
    }

    /// <summary>Ends the recording. Returns the malformed packets of either side, and the replies with NFS4ERR_GRACE.</summary>
    public async Task<IReadOnlyList<string>> FindFaultsAsync()
    {
        _recorder.Signal(Signals.Interrupt);
        Assert.That(await _recorder.EndAsync(StepMax), Is.Zero, _recorder.Tail);

        // The replies to CREATE_SESSION (43) show that the capture has version 4, and that tshark decodes it.
        using var reader = new HostProcess(
        [
            "tshark", "-n", "-r", _file, "-d", $"tcp.port=={Nasgate.NfsPort},rpc", "-o", "tcp.reassemble_out_of_order:TRUE",
            "-Y", string.Create(CultureInfo.InvariantCulture, $"_ws.malformed || nfs.nfsstat4 == {Grace} || (nfs.opcode == 43 && rpc.msgtyp == 1)"),
            "-T", "fields", "-E", "separator=|", "-e", "frame.number", "-e", "_ws.malformed", "-e", "nfs.nfsstat4", "-e", "_ws.col.Info",
        ]);
        Assert.That(await reader.EndAsync(StepMax), Is.Zero, reader.Tail);
        var packets = reader.Lines.Select(line => line.Split('|')).Where(fields => fields.Length >= 4).ToList();
        Assert.That(packets, Is.Not.Empty, $"no session in the capture: {reader.Tail}");
        return
        [
            .. from fields in packets
               where fields[1].Length > 0 || fields[2].Split(',').Contains($"{Grace}")
               select string.Join(' ', fields),
        ];
    }

    public void Dispose() => _recorder.Dispose();
}
