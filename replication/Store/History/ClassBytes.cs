using System.Collections.Immutable;

namespace Gateway.Replication.Store.History;

/// <summary>A number of bytes for each <see cref="RetentionClass"/>. The default has none.</summary>
internal readonly record struct ClassBytes(ImmutableDictionary<RetentionClass, long>? Sums)
{
    public ImmutableDictionary<RetentionClass, long> All => Sums ?? [];

    public long Total => All.Values.Sum();

    public long this[RetentionClass retention] => All.GetValueOrDefault(retention);

    public ClassBytes Plus(RetentionClass retention, long bytes) =>
        new(this[retention] + bytes is var sum and not 0 ? All.SetItem(retention, sum) : All.Remove(retention));

    public ClassBytes Plus(ClassBytes other) =>
        other.Sums is null ? this : other.Sums.Aggregate(this, (sum, one) => sum.Plus(one.Key, one.Value));

    public ClassBytes Minus(ClassBytes other) => other.All.Aggregate(this, (sum, one) => sum.Plus(one.Key, -one.Value));
}
