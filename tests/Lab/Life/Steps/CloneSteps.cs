using System.Buffers.Binary;

namespace Gateway.Lab.Life.Steps;

/// <summary>A disk image is cloned while its machine runs, or while the owner of the volume loses power.</summary>
internal sealed class CloneSteps(ClusterLife life)
{
    private const string Image = "running-image";
    private const string Copy = "cloned-image";
    private const int BlockBytes = 4096;

    /// <summary>Holes keep them apart. They are several times what a clone takes in one mutation.</summary>
    private const int Extents = 3000;

    private const int LastOffset = 2 * BlockBytes * (Extents - 1);
    private const int Clones = 10;

    /// <summary>Cloning all of them takes longer than cutting the power.</summary>
    private const int Targets = 100;

    public IEnumerable<LifeStep> All =>
    [
        new("clone-under-writer", () => life.Office.Nfs.UsesNfs4, CloneUnderWriterAsync),
        new("interrupt-clone", () => life.Office.Nfs.UsesNfs4, InterruptCloneAsync),
    ];

    private Task WriteImageAsync() =>
        life.Office.CrowdAsync(Extents, (drive, number, stop) => drive.Write(Image, 2L * BlockBytes * number, BlockOf(0), stop));

    private async Task InterruptCloneAsync()
    {
        await WriteImageAsync();
        await life.Office.CrowdAsync(Targets, (drive, number, stop) => drive.Write($"{Copy}-{number}", 0, BlockOf(-1), stop));
        var (owner, last, isUnderWay) = (await life.Administrator.OwnerAsync(), "", new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        using var giveUp = new CancellationTokenSource();
        var cloning = life.Office.CloneEachAsync(Image, Enumerable.Range(0, Targets).Select(Begin), giveUp.Token);
        await Task.WhenAny(isUnderWay.Task, cloning);
        await Task.Delay(life.Random.Next(20, 200));
        life.Site.PowerOff(owner);
        await giveUp.CancelAsync();
        await cloning;
        await PowerSteps.ReturnWithRowsAsync(life, owner);

        await life.Office.CrowdAsync(1, (drive, _, stop) =>
        {
            var content = drive.Read(last, stop);
            var isUnchanged = content.AsSpan().SequenceEqual(BlockOf(-1));
            if (!isUnchanged && !content.AsSpan().SequenceEqual(drive.Read(Image, stop)))
                throw new FindingException($"The interrupted clone {last} has {content.Length} bytes, and is neither unchanged nor whole.");
            life.Tell($"  {last} is {(isUnchanged ? "unchanged" : "whole")}");
        });
        await life.Office.CrowdAsync(Targets, (drive, number, stop) => drive.Remove($"{Copy}-{number}", stop));
        await life.Office.RemoveAsync(Image);

        string Begin(int number)
        {
            if (number > 0) isUnderWay.TrySetResult();
            return last = $"{Copy}-{number}";
        }
    }

    private async Task CloneUnderWriterAsync()
    {
        await WriteImageAsync();
        var cloning = CloneAsync();
        await Task.WhenAll(cloning, CountAsync(cloning));
        await life.Office.RemoveAsync(Image);
    }

    // Each number is durable in the first block before it is written to the last.
    private async Task CountAsync(Task until)
    {
        for (var count = 1; !until.IsCompleted; count++)
        {
            var block = BlockOf(count);
            foreach (var offset in (int[])[0, LastOffset]) await life.Office.CrowdAsync(1, (drive, _, stop) => drive.Write(Image, offset, block, stop));
        }
    }

    private async Task CloneAsync()
    {
        for (var clone = 0; clone < Clones; clone++)
        {
            var content = await life.Office.CloneAsync(Image, Copy);
            if (content.Length != LastOffset + BlockBytes) throw new FindingException($"A clone has {content.Length} bytes instead of {LastOffset + BlockBytes}.");

            var first = BinaryPrimitives.ReadInt32LittleEndian(content);
            var last = BinaryPrimitives.ReadInt32LittleEndian(content.AsSpan(LastOffset));
            if (first - last is not (0 or 1)) throw new FindingException($"A clone has {first} in its first block and {last} in its last, which its source never had.");
            await life.Office.RemoveAsync(Copy);
        }
    }

    // A block of zeros could be stored as a hole.
    private static byte[] BlockOf(int count)
    {
        var block = new byte[BlockBytes];
        Array.Fill(block, (byte)'x');
        BinaryPrimitives.WriteInt32LittleEndian(block, count);
        return block;
    }
}
