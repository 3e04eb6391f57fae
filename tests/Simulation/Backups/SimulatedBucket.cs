using Gateway.Replication.Backups;

namespace Gateway.Simulation.Backups;

/// <summary>The objects at the target. As a target of its own, it serves readers at once and without faults.</summary>
internal sealed class SimulatedBucket : IBackupTarget
{
    public string Location => "the bucket";

    public SortedDictionary<string, byte[]> Objects { get; } = new(StringComparer.Ordinal);

    /// <summary>The names that a fault has removed or altered.</summary>
    public HashSet<string> Damaged { get; } = [];

    /// <summary>The names that readers have asked for.</summary>
    public HashSet<string> Asked { get; set; } = [];

    public long PackBytes => Objects.Where(one => IsPack(one.Key)).Sum(one => (long)one.Value.Length);

    public static bool IsPack(string name) => name.Contains(VolumeBackup.PacksFolder, StringComparison.Ordinal);

    public void Damage(string name, bool removes)
    {
        Damaged.Add(name);
        if (removes || Objects[name].Length == 0) Objects.Remove(name);
        else Objects[name] = [.. Objects[name].Select((value, at) => at % 200 == 0 ? (byte)((value + 1) % 256) : value)];
    }

    public byte[]? Read(string name, int offset, int lengthMax) =>
        Objects.TryGetValue(name, out var content) ? content[Math.Min(offset, content.Length)..Math.Min(offset + lengthMax, content.Length)] : null;

    public IEnumerable<StoredObject> List(string folder, string after) =>
        Objects.Where(one => one.Key.StartsWith(folder, StringComparison.Ordinal) && string.CompareOrdinal(one.Key, after) > 0)
            .Select(one => new StoredObject(one.Key, one.Value.Length));

    public Task<byte[]?> GetAsync(string name, int offset, int lengthMax, CancellationToken cancellation)
    {
        Asked.Add(name);
        return Task.FromResult(Read(name, offset, lengthMax));
    }

    public IAsyncEnumerable<StoredObject> ListAsync(string folder, string after, CancellationToken cancellation) => List(folder, after).ToAsyncEnumerable();

    public Task PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellation) => throw new InvalidOperationException("A reader writes.");

    public Task DeleteAsync(IReadOnlyList<StoredObject> objects, CancellationToken cancellation) => throw new InvalidOperationException("A reader deletes.");
}
