using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Tests.Rows;

// Views of the history, against copies of a model that were taken then.
public abstract partial class RowStoreConformance
{
    private const byte Kept = (byte)'K';
    private const byte Present = (byte)'P';

    [Test]
    public void A_view_of_any_moment_shows_the_rows_as_they_were([Values(1, 2, 3, 4)] int seed)
    {
        var past = new HistoryModel(new Random(seed));
        for (var moment = 1; moment <= 60; moment++)
        {
            past.ChangeDuringMoment(Store);
            if (moment % 10 == 0) past.Check(Store);
        }

        using var reopened = Reopen();
        past.Check(reopened);
    }

    [Test]
    public void Batches_that_were_prepared_and_dropped_leave_no_trace([Values(1, 2)] int seed)
    {
        var past = new HistoryModel(new Random(seed));
        for (var moment = 1; moment <= 30; moment++)
        {
            past.ChangeDuringMoment(Store);
            var before = (Store.Count, Store.SetHash, Store.OpenRun);
            var writer = new RowBatchWriter();
            PutMoment(writer, new Moment(1000, 1000, 0, Store.OpenRun.Number + 1));
            writer.Put([Kept, 0, 0, 0], "dropped"u8);
            writer.Delete(HistoryRow.Key);
            Store.Prepare(new RowBatchReader(writer.Written));
            if (moment % 10 == 0) past.Check(Store);

            Store.Unprepare();
            Store.Apply(new RowBatchReader(default), Store.Applied);
            Assert.That((Store.Count, Store.SetHash, Store.OpenRun), Is.EqualTo(before));
        }

        past.Check(Store);
    }

    [Test]
    public void A_view_stays_as_it_is_while_the_rows_change()
    {
        var past = new HistoryModel(new Random(7));
        for (var moment = 1; moment <= 10; moment++) past.ChangeDuringMoment(Store);
        using var view = Store.OpenHistory(past.Moments[5])!;
        for (var moment = 1; moment <= 40; moment++) past.ChangeDuringMoment(Store);
        past.Check(view, past.Moments[5]);
    }

    [Test]
    public void A_view_finds_what_has_gone_since_and_what_rows_were_later([Values(1, 2, 3)] int seed)
    {
        var past = new HistoryModel(new Random(seed));
        for (var moment = 1; moment <= 30; moment++) past.ChangeDuringMoment(Store);
        foreach (var moment in new[] { 0, 1, 15, 29 })
        {
            using var view = (IHistoryView)Store.OpenHistory(past.Moments[moment])!;
            past.CheckLater(view, moment);
        }
    }

    [Test]
    public void Without_history_no_old_value_is_kept()
    {
        var writer = new RowBatchWriter();
        PutMoment(writer, new Moment(5, 1, 0, 1));
        writer.Put([Kept, 1], "1"u8);
        writer.Put([Kept, 1], "2"u8);
        Store.Apply(new RowBatchReader(writer.Written), new AppliedPosition(1, 1, 1));
        Assert.That(Store.OpenRun, Is.EqualTo(new OpenRun(1, 0)));
    }

    [Test]
    public void A_given_old_value_counts_instead_of_the_derived_one()
    {
        var past = new HistoryModel(new Random(1));
        past.Begin(Store);
        past.Write(writer => writer.Put([Kept, 1, 0, 0], "long and inline"u8)).Apply(Store);
        past.Begin(Store);
        past.Write(writer =>
        {
            writer.KeepOldValue([Kept, 1, 0, 0], "short"u8);
            writer.Put([Kept, 1, 0, 0], "new"u8);
        }).Apply(Store);

        using var view = Store.OpenHistory(past.Moments[^2])!;
        Assert.That(view.TryGet([Kept, 1, 0, 0], out var value) && value.SequenceEqual("short"u8));
        using var present = Store.OpenSnapshot();
        Assert.That(present.TryGet([Kept, 1, 0, 0], out value) && value.SequenceEqual("new"u8));
    }

    [Test]
    public void A_rebuilt_copy_has_the_run_that_was_empty_then()
    {
        var moment = new Moment(5, 1, 0, 1);
        var writer = new RowBatchWriter();
        writer.Put(HistoryRow.Key, new HistoryRow(1, 1, 5, 100, 1, new RowKinds([Kept])).ToValue());
        PutMoment(writer, moment);
        Store.Apply(new RowBatchReader(writer.Written), default);
        Store.StageRun(1, default);
        Store.Apply(default, new AppliedPosition(7, 1, 1));
        Assert.That(Store.HasRun(1));
        using var view = Store.OpenHistory(moment);
        Assert.That(view, Is.Not.Null);
    }

    private protected static void PutMoment(RowBatchWriter writer, Moment moment)
    {
        foreach (var (key, value) in moment.ToRows()) writer.Put(key, value);
    }

    /// <summary>Closes the store and opens it again, if it outlives its object.</summary>
    private protected virtual IRowStore Reopen() => Store;

    /// <summary>Changes rows at random, and keeps a copy of what they were at the end of each moment.</summary>
    private sealed class HistoryModel(Random random)
    {
        private readonly SortedDictionary<byte[], byte[]> _rows = new(new ByteOrder());
        private readonly List<SortedDictionary<byte[], byte[]>> _copies = [];
        private readonly RowBatchWriter _writer = new();
        private ulong _index;
        private uint _run = 1;

        public List<Moment> Moments { get; } = [];

        public void ChangeDuringMoment(IRowStore store)
        {
            Begin(store);
            for (var batches = random.Next(1, 5); batches > 0; batches--)
            {
                _writer.Clear();
                for (var changes = random.Next(1, 30); changes > 0; changes--) ChangeOne();
                Apply(store);
            }
        }

        public HistoryModel Write(Action<RowBatchWriter> write)
        {
            _writer.Clear();
            write(_writer);
            return this;
        }

        public void Apply(IRowStore store)
        {
            store.Stage(new RowBatchReader(_writer.Written), new AppliedPosition(++_index, 1, _index));
            store.Publish();
            _copies[^1] = new SortedDictionary<byte[], byte[]>(_rows, new ByteOrder());
        }

        public void Begin(IRowStore store)
        {
            if (random.Next(4) == 0) _run++;
            Moments.Add(new Moment(100 + 3 * Moments.Count, (uint)Moments.Count + 1, 0, _run));
            _copies.Add([]);
            Write(writer =>
            {
                if (Moments.Count == 1) writer.Put(HistoryRow.Key, new HistoryRow(1, 1, 100, 100, uint.MaxValue, new RowKinds([Kept])).ToValue());
                PutMoment(writer, Moments[^1]);
            }).Apply(store);
        }

        public void Check(IRowStore store)
        {
            foreach (var moment in Moments)
            {
                using var view = store.OpenHistory(moment);
                Assert.That(view, Is.Not.Null, $"{moment} can be read.");
                Check(view!, moment);
            }

            using var present = store.OpenSnapshot();
            Assert.That(Moment.TryFindBefore(present, Moments[3].Second + 1, out var found) && found == Moments[3]);
            Assert.That(Moment.TryFindBefore(present, Moments[3].Second, out found) && found == Moments[2]);
            Assert.That(Moment.TryFindBefore(present, Moments[0].Second, out _), Is.False);
        }

        public void Check(IRowView view, Moment moment)
        {
            var rows = _copies[(int)moment.Number - 1];
            using var cursor = view.OpenCursor();
            var more = cursor.Seek([Kept]);
            foreach (var (key, value) in rows.Where(row => row.Key[0] == Kept))
            {
                if (!more || !cursor.Key.SequenceEqual(key) || !cursor.Value.SequenceEqual(value))
                    Assert.Fail($"{moment}: the cursor missed {Convert.ToHexString(key)}.");
                if (!view.TryGet(key, out var found) || !found.SequenceEqual(value))
                    Assert.Fail($"{moment}: {Convert.ToHexString(key)} is lost.");
                more = cursor.MoveNext();
            }

            Assert.That(more && cursor.Key[0] == Kept, Is.False, $"{moment} has no other rows.");
            byte[] sought = [Kept, (byte)random.Next(4), (byte)random.Next(256), (byte)random.Next(256)];
            Assert.That(view.TryGet(sought, out _), Is.EqualTo(rows.ContainsKey(sought)));
            var next = rows.Keys.FirstOrDefault(key => key[0] == Kept && new ByteOrder().Compare(key, sought) >= 0);
            more = cursor.Seek(sought) && cursor.Key[0] == Kept;
            Assert.That(more ? cursor.Key.ToArray() : null, Is.EqualTo(next));
        }

        /// <summary>Compares the rows of all later moments, and those that have gone, with the copies.</summary>
        public void CheckLater(IHistoryView view, int first)
        {
            var gone = view.FindGone([Kept], int.MaxValue).ToDictionary(row => Convert.ToHexString(row.Key));
            var keys = new SortedSet<byte[]>(_copies.Skip(first).SelectMany(copy => copy.Keys).Where(key => key[0] == Kept), new ByteOrder());
            foreach (var key in keys)
            {
                for (var at = first; at < _copies.Count; at++)
                {
                    var isThere = view.TryGet(key, (uint)at + 1, out var value);
                    Assert.That(isThere ? value.ToArray() : null, Is.EqualTo(_copies[at].GetValueOrDefault(key)));
                }

                var last = _copies.FindLastIndex(copy => copy.ContainsKey(key));
                Assert.That(gone.Remove(Convert.ToHexString(key), out var row), Is.EqualTo(last < _copies.Count - 1));
                if (row is null) continue;

                var made = _copies.FindLastIndex(last, copy => !copy.TryGetValue(key, out var value) || !value.SequenceEqual(row.Value)) + 1;
                Assert.That((row.Value, row.Gone), Is.EqualTo((_copies[last][key], (uint)last + 2)));
                if (made > first) Assert.That(row.Made, Is.EqualTo((uint)made + 1));
            }

            Assert.That(gone, Is.Empty);
        }

        private void ChangeOne()
        {
            byte[] key = [random.Next(4) == 0 ? Present : Kept, (byte)random.Next(4), (byte)random.Next(3), (byte)random.Next(10)];
            if (random.Next(3) == 0)
            {
                _writer.Delete(key);
                _rows.Remove(key);
                return;
            }

            var value = new byte[random.Next(20) == 0 ? random.Next(1, 5000) : random.Next(1, 40)];
            random.NextBytes(value);
            _writer.Put(key, value);
            _rows[key] = value;
        }
    }
}
