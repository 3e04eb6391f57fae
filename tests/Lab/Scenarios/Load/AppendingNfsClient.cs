using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;

namespace Gateway.Lab.Scenarios.Load;

/// <summary>Creates a name and appends a block to a log, again and again, as a hard mount does. It overwrites and removes nothing.</summary>
internal sealed class AppendingNfsClient(HardMount mount, Nfs3Handle directory, Nfs3Handle log) : SteadyClient("appender")
{
    private const int PauseMilliseconds = 20;

    private ulong _end;

    /// <summary>What was acknowledged and is not there; call it after <see cref="LoadClient.Stop"/>.</summary>
    public List<string> Missing(NfsShare share)
    {
        var (missing, offset) = (new List<string>(), 0UL);
        for (var number = 0; number < Acknowledged; number++)
        {
            var block = BlockOf(number);
            if (share.Lookup(directory, $"f{number}").Status != Nfs3Status.Ok) missing.Add($"f{number}");
            if (!share.Read(log, offset, (uint)block.Length).Content.SequenceEqual(block)) missing.Add($"block {number}");
            offset += (ulong)block.Length;
        }

        return missing;
    }

    public override void Dispose()
    {
        base.Dispose();
        mount.Dispose();
    }

    protected override bool Step()
    {
        var block = BlockOf(Acknowledged);
        if (mount.Create(directory, $"f{Acknowledged}", Stopping) is not { } created) return false;
        if (created != Nfs3Status.Ok) Errors.Add($"CREATE f{Acknowledged}: {created}, {mount.Way}");

        var result = mount.Ask(
            Nfs3Procedure.Write,
            writer => new WriteArgs
            {
                Handle = log.Span,
                Offset = _end,
                Count = (uint)block.Length,
                Stability = Nfs3Stability.FileSync,
                Content = block,
            }.Write(writer),
            Stopping);
        if (result.IsEmpty) return false;
        if (!WriteRes.TryParse(result, out var written) || written.Status != Nfs3Status.Ok || written.Count != block.Length)
            Errors.Add($"WRITE of block {Acknowledged}: {written.Status}, {mount.Way}");

        _end += (ulong)block.Length;
        Stopping.WaitHandle.WaitOne(PauseMilliseconds);
        return true;
    }

    // Short blocks go into the journal, and long ones into slices.
    private static byte[] BlockOf(int number)
    {
        var block = new byte[number % 4 == 0 ? 40 << 10 : 1000];
        new Random(number).NextBytes(block);
        return block;
    }
}
