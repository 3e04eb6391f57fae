using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.Replication.Tests.Store.History;

/// <summary>What the rows of a volume were at the end of some seconds.</summary>
internal sealed class RecordedHistory
{
    public const byte Kind = (byte)'K';

    private readonly SortedDictionary<byte[], byte[]> _rows = new(new Rows.ByteOrder());
    private readonly List<(long Second, bool IsAhead, SortedDictionary<byte[], byte[]> Rows)> _copies = [];

    public IReadOnlyList<long> Seconds => _copies.ConvertAll(copy => copy.Second);

    public async Task ChangeAsync(Volume volume, Random random)
    {
        var changed = await volume.Execute(context =>
        {
            for (var changes = random.Next(1, 10); changes > 0; changes--)
            {
                byte[] key = [Kind, (byte)random.Next(5), (byte)random.Next(20)];
                if (random.Next(3) == 0)
                {
                    context.Delete(key);
                    _rows.Remove(key);
                    continue;
                }

                var value = new byte[random.Next(1, 200)];
                random.NextBytes(value);
                context.Put(key, value);
                _rows[key] = value;
            }
        });
        Assert.That(changed, Is.EqualTo(StoreOutcome.Ok));
    }

    /// <summary>Puts a row that refers to a slice.</summary>
    public async Task PutAsync(Volume volume, SliceRef slice)
    {
        var value = new byte[SliceRef.Bytes];
        slice.Write(value);
        _rows[KeyOf(slice)] = value;
        await volume.Execute(context =>
        {
            context.Reference(slice);
            context.Put(KeyOf(slice), value);
        });
    }

    public async Task DeleteAsync(Volume volume, SliceRef slice, RetentionClass retention = default)
    {
        _rows.Remove(KeyOf(slice));
        await volume.Execute(context =>
        {
            context.Delete(KeyOf(slice));
            context.Discard(slice, retention);
        });
    }

    /// <param name="second">The present one. What it is at its end is recorded.</param>
    /// <param name="isAhead">The clock was wrong: the second has lost its name since.</param>
    public void Record(long second, bool isAhead = false) =>
        _copies.Add((second, isAhead, new SortedDictionary<byte[], byte[]>(_rows, new Rows.ByteOrder())));

    public void Forget() => _copies.Clear();

    public void Check(IVolumeStore store)
    {
        using var present = store.OpenSnapshot();
        foreach (var (second, isAhead, rows) in _copies)
        {
            if (isAhead) continue;
            Assert.That(Moment.TryFindBefore(present, second + 1, out var moment), $"{second} has a moment.");
            Assert.That(store.OpenHistory(moment, out var view), Is.EqualTo(StoreOutcome.Ok), $"{moment} can be read.");
            using (view) Check(view!, rows, moment);
        }
    }

    private static void Check(IRowView view, SortedDictionary<byte[], byte[]> rows, Moment moment)
    {
        using var cursor = view.OpenCursor();
        var more = cursor.Seek([Kind]);
        foreach (var (key, value) in rows)
        {
            if (!more || !cursor.Key.SequenceEqual(key) || !cursor.Value.SequenceEqual(value))
                Assert.Fail($"{moment} lacks {Convert.ToHexString(key)}.");
            more = cursor.MoveNext();
        }

        Assert.That(more && cursor.Key[0] == Kind, Is.False, $"{moment} has rows that were not there.");
    }

    private static byte[] KeyOf(SliceRef slice) => [Kind, 100, .. BitConverter.GetBytes(slice.Id.Sequence)];
}
