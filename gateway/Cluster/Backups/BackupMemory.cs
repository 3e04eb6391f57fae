using System.Collections.Concurrent;
using Gateway.Replication.Backups;
using Gateway.Replication.Links;

namespace Gateway.Cluster.Backups;

/// <summary>
/// The memory that all writers and checks of a process share. Each waits for its turn before each step. The volumes of one backup take
/// only its part, so that a target which is slow or hangs does not stop the other backups.
/// </summary>
/// <remarks>Any thread. Turns are given in the order in which they were asked for.</remarks>
/// <param name="bytes">At least <see cref="WriterMemory.BytesMin"/>.</param>
internal sealed class BackupMemory(long bytes)
{
    private readonly ByteBudget _all = new(bytes);
    private readonly ByteBudget _rebuilds = new(1);
    private readonly SparePacks _spares = new();
    private readonly ConcurrentDictionary<Guid, Part> _parts = new();
    private volatile int _backups = 1;

    /// <summary>Divides the memory among these backups from the next turns on, and forgets all others.</summary>
    public void Divide(IReadOnlyList<Guid> backups)
    {
        _backups = Math.Max(1, backups.Count);
        foreach (var removed in _parts.Keys.Except(backups)) _parts.TryRemove(removed, out _);
    }

    /// <summary>Waits for a turn, which lasts as long as the step.</summary>
    public Task<T> WriteAsync<T>(Guid backup, Func<WriterMemory, Task<T>> step, CancellationToken cancellation)
    {
        var backups = _backups;
        var memory = new WriterMemory(Math.Clamp(bytes / backups, WriterMemory.BytesMin, WriterMemory.BytesMax), _spares);

        // The budget of a part is as large as the whole, and its turns weigh more instead. So it need not change with the division.
        return HoldAsync(
            PartOf(backup).Writers, memory.Bytes * backups, () => HoldAsync(_all, memory.Bytes, () => step(memory), cancellation),
            cancellation);
    }

    /// <summary>Lets one volume of a backup be read at a time. That may take hours, so it takes memory only in turns.</summary>
    public Task<T> CheckAsync<T>(Guid backup, Func<Task<T>> read, CancellationToken cancellation) =>
        HoldAsync(PartOf(backup).Checks, 1, read, cancellation);

    /// <summary>Lets one trial rebuild of the process run at a time, because each caches packs and buffers rows until it ends.</summary>
    public Task<T> RebuildAsync<T>(Func<Task<T>> rebuild, CancellationToken cancellation) => HoldAsync(_rebuilds, 1, rebuild, cancellation);

    private static async Task<T> HoldAsync<T>(ByteBudget budget, long weight, Func<Task<T>> work, CancellationToken cancellation)
    {
        await budget.TakeAsync(weight, cancellation);
        try
        {
            return await work();
        }
        finally
        {
            budget.Give(weight);
        }
    }

    private Part PartOf(Guid backup) => _parts.GetOrAdd(backup, _ => new Part(new ByteBudget(bytes), new ByteBudget(1)));

    private sealed record Part(ByteBudget Writers, ByteBudget Checks);
}
