using Gateway.FileSystem.Buffers;

namespace Gateway.FileSystem.Data;

/// <summary>Exclusive use of one or two files: their written data is durable, and further writes wait until this is disposed.</summary>
internal sealed class ExclusiveFiles : IDisposable
{
    private readonly List<DirtyFile> _files = [];

    private ExclusiveFiles()
    {
    }

    /// <summary>Not Ok when written data could not be made durable.</summary>
    public FileStatus Status { get; private set; }

    /// <summary>Takes the files in the order of their numbers, so that two callers cannot deadlock.</summary>
    public static async ValueTask<ExclusiveFiles> EnterAsync(
        WriteBack writeBack, InodeId inode, InodeId? second, CancellationToken cancellation)
    {
        var entered = new ExclusiveFiles();
        ulong[] numbers = second is not { } other || other.Number == inode.Number
            ? [inode.Number]
            : [Math.Min(inode.Number, other.Number), Math.Max(inode.Number, other.Number)];
        foreach (var number in numbers)
        {
            try
            {
                (entered.Status, var file) = await writeBack.EnterExclusiveAsync(number, cancellation);
                if (file is not null) entered._files.Add(file);
            }
            catch
            {
                entered.Dispose();
                throw;
            }

            if (entered.Status != FileStatus.Ok) break;
        }

        return entered;
    }

    public void Dispose()
    {
        foreach (var file in _files) WriteBack.LeaveExclusive(file);
    }
}
