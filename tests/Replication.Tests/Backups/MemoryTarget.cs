using System.Collections.Concurrent;
using Gateway.Replication.Backups;

namespace Gateway.Replication.Tests.Backups;

/// <summary>A target in memory that counts its reads, and fails when it is told.</summary>
internal sealed class MemoryTarget : IBackupTarget
{
    private int _requests;

    public string Location => "memory";

    public ConcurrentDictionary<string, byte[]> Objects { get; private init; } = new();

    /// <summary>The times that a target with versions would report.</summary>
    public ConcurrentDictionary<string, DateTimeOffset> StoredAt { get; } = new();

    public ConcurrentQueue<(string Name, int Bytes)> Reads { get; } = new();

    public int Requests => Volatile.Read(ref _requests);

    /// <summary>Gets the number of each request, from 1.</summary>
    public Predicate<int> IsAway { get; set; } = _ => false;

    public MemoryTarget Copy() => new() { Objects = new(Objects) };

    public void Remove(string name) => Assert.That(Objects.TryRemove(name, out _));

    public void Flip(string name, int offset)
    {
        byte[] content = [.. Objects[name]];
        content[offset] ^= 1;
        Objects[name] = content;
    }

    public async Task PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellation)
    {
        await AnswerAsync();
        Assert.That(Objects.TryAdd(name, content.ToArray()), "A name is written once.");
    }

    public async Task<byte[]?> GetAsync(string name, int offset, int lengthMax, CancellationToken cancellation)
    {
        await AnswerAsync();
        var range = Objects.TryGetValue(name, out var all) ? all[Math.Min(offset, all.Length)..(int)Math.Min((long)offset + lengthMax, all.Length)] : null;
        Reads.Enqueue((name, range?.Length ?? 0));
        return range;
    }

    public async IAsyncEnumerable<StoredObject> ListAsync(string folder, string after, [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellation)
    {
        await AnswerAsync();
        foreach (var (name, content) in Objects.ToArray().OrderBy(one => one.Key, StringComparer.Ordinal))
        {
            if (name.StartsWith(folder, StringComparison.Ordinal) && string.CompareOrdinal(name, after) > 0)
                yield return new StoredObject(name, content.Length) { StoredAt = StoredAt.TryGetValue(name, out var time) ? time : null };
        }
    }

    public async Task DeleteAsync(IReadOnlyList<StoredObject> objects, CancellationToken cancellation)
    {
        await AnswerAsync();
        foreach (var stored in objects) Objects.TryRemove(stored.Name, out _);
    }

    private Task AnswerAsync() =>
        IsAway(Interlocked.Increment(ref _requests)) ? Task.FromException(new BackupException(BackupFault.Unreachable, "the target is away")) : Task.CompletedTask;
}
