using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;
using Gateway.Assertions;
using Gateway.MemoryStores;
using Gateway.Replication.Backups;
using Gateway.Replication.Checksums;
using Gateway.Replication.Journal;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.Layers;
using static Gateway.Replication.Tests.Backups.SampleBackup;

namespace Gateway.Replication.Tests.Backups;

/// <summary>Whoever has taken over a server has the key, so a valid tag says nothing about what is in a frame.</summary>
public sealed partial class ReaderFuzzTests
{
    private const int Rounds = 5000;
    private const int RoundsOnDisk = 2000;

    [Test]
    public async Task Any_object_may_be_missing_cut_altered_or_exchanged()
    {
        var (original, random) = (await CopyAsync(), new Random(1));
        var names = original.Target.Objects.Keys.Order(StringComparer.Ordinal).ToList();
        foreach (var name in names)
        {
            var content = original.Target.Objects[name];
            byte[]?[] damages = [null, [], content[..(content.Length / 2)], random.Spoil(content), random.Spoil(content), original.Target.Objects[names[random.Next(names.Count)]]];
            foreach (var damaged in damages)
            {
                var sample = original.Copy();
                if (damaged is null) sample.Target.Remove(name);
                else sample.Target.Objects[name] = damaged;
                await TryAsync(sample, name, null);
                await TryAsync(sample, name, sample.Points[2].Time);
            }
        }
    }

    [Test]
    public async Task Any_value_of_a_point_may_be_at_a_limit([Values(3, 5)] int point)
    {
        var original = await CopyAsync();
        var json = original.JsonOf(point);
        foreach (var value in JsonValue().Matches(json).Select(match => match.Groups[1]))
        {
            foreach (var other in LimitsOf(value.Value, original.Points[5].Id))
            {
                var (sample, forged) = (original.Copy(), json.Remove(value.Index, value.Length).Insert(value.Index, other));
                sample.Forge(sample.Points[point].Id, Encoding.UTF8.GetBytes(forged));
                await TryAsync(sample, forged, null);
            }
        }
    }

    [Test]
    public Task A_point_may_be_any_text() => FuzzAsync((sample, random) =>
    {
        var point = random.Next(3, 6);
        sample.Forge(sample.Points[point].Id, random.Spoil(Encoding.UTF8.GetBytes(sample.JsonOf(point))));
    });

    [TestCase("""{"\ud800abcdef":1}""")]
    [TestCase("""{"format":1e999}""")]
    [TestCase("""{"format":1,"kept":[null]}""")]
    [TestCase("[]")]
    [TestCase("null")]
    public async Task Odd_json_is_refused(string json)
    {
        var sample = await CopyAsync();
        sample.Forge(sample.Points[5].Id, Encoding.UTF8.GetBytes(json));
        await TryAsync(sample, json, null);
    }

    [Test]
    public async Task Numbers_that_overflow_or_cancel_each_other_are_damage()
    {
        var sample = await CopyAsync();
        var last = sample.Points[5];
        BackupPoint[] forged =
        [
            last with { Format = 0 }, last with { Age = long.MaxValue }, last with { Time = DateTimeOffset.MaxValue }, last with { Packs = [new ObjectSize(last.Id, -1)] },
            last with { Content = new PointContent { MissingBaseBytes = -1, MissingBytes = 1 } },
            last with { Content = new PointContent { MissingBaseBytes = long.MaxValue, MissingBytes = 1 } },
            last with { Chain = last.Chain with { Points = int.MaxValue } }, last with { Chain = last.Chain with { ChangedAge = long.MinValue } },
            last with { Kept = [last.Kept[0] with { WholeTo = DateTimeOffset.MaxValue }] }, last with { Previous = last.Id },
        ];
        foreach (var point in forged)
        {
            sample.Forge(point);
            Assert.That((await sample.RestoreAsync())!.Point, Is.EqualTo(sample.Points[4].Id), $"case {Array.IndexOf(forged, point)}");
        }
    }

    [Test]
    public async Task No_point_is_written_that_readers_would_refuse()
    {
        var sample = await CopyAsync();
        Assert.That((await FailureOf(sample.Backup.PutPointAsync(sample.Points[5] with { Age = long.MaxValue }, default))).Message, Does.Contain("forged"));
    }

    [Test]
    public async Task Chains_that_overlap_do_not_multiply_the_requests()
    {
        var sample = await CopyAsync();
        var all = sample.Points[5].Chain with { First = sample.Points[0].Id, WholeFrom = DateTimeOffset.UnixEpoch };
        sample.Forge(sample.Points[5] with { Kept = [.. Enumerable.Repeat(all, 1000)] });
        Assert.That(await sample.RestoreAsync(DateTimeOffset.UnixEpoch), Is.Null);
        Assert.That(sample.Target.Requests, Is.LessThan(20));
    }

    [Test]
    public async Task A_manifest_cannot_ask_for_much_memory([Values(int.MinValue, -1, 0, SliceLimits.BytesMax + 1, int.MaxValue)] int length)
    {
        var sample = await CopyAsync();
        byte[] body = [.. sample.Points[3].Base![..^12], .. BitConverter.GetBytes(length), 0, 0, 0, 0];
        sample.Forge(sample.Points[3] with { Base = [.. body, .. BitConverter.GetBytes(Crc32C.Compute(body))] });
        Assert.That((await FailureOf(sample.RestoreAsync())).Message, Does.StartWith($"{sample.NameOf(3)} in the backup is missing or damaged"));
    }

    [Test]
    public Task A_manifest_may_be_anything() => FuzzAsync((sample, random) =>
    {
        var body = random.Spoil(sample.Points[3].Base![..^4]);
        sample.Forge(sample.Points[3] with { Base = [.. body, .. BitConverter.GetBytes(Crc32C.Compute(body))] });
    });

    [Test]
    public Task The_rows_of_a_checkpoint_may_be_anything([Values] bool isOnDisk) => FuzzAsync(isOnDisk, (sample, random) =>
    {
        var (rows, catalog) = (random.Next(2) == 0 ? CreateRows(random) : random.Spoil(CreateRows(random)), new RowBatchWriter());
        byte[] content = [.. "NCPK"u8, 1, 0, 0, 0, .. BitConverter.GetBytes(rows.Length), .. BitConverter.GetBytes(Crc32C.Compute(rows)), .. rows];
        var slice = new SliceRef(new SliceId(9, 9), content.Length, Crc32C.Compute(content));
        catalog.Put(new PlacedSlice(slice, sample.ForgeFrame(content)));
        var manifest = Checkpoint.Read(sample.Points[3].Base)! with { Layers = [new CheckpointLayer([slice], 1)] };
        sample.Forge(sample.Points[3] with { Base = manifest.ToPayload(), Catalog = [sample.ForgeFrame(catalog.Written.ToArray())] });
    });

    [Test]
    public Task A_frame_of_the_catalog_may_be_anything() => FuzzAsync((sample, random) =>
    {
        var point = sample.Points[random.Next(3, 6)];
        sample.Forge(point with { Catalog = [sample.ForgeFrame(random.Spoil(sample.Open(point.Catalog[0])))] });
    });

    [Test]
    public Task A_frame_of_the_journal_may_be_anything() => FuzzAsync((sample, random) =>
    {
        var point = sample.Points[random.Next(3, 6)];
        sample.Forge(point with { Journal = [sample.ForgeFrame(random.Spoil(sample.Open(point.Journal[0])))] });
    });

    [Test]
    public Task Entries_with_the_right_chain_may_have_any_payload([Values] bool isOnDisk) => FuzzAsync(isOnDisk, (sample, random) =>
    {
        var (frame, at) = (new ArrayBufferWriter<byte>(), sample.Points[4].Position);
        foreach (var original in JournalFrame.Read(sample.Open(sample.Points[5].Journal[0]))!)
        {
            var type = random.Next(8) == 0 ? (JournalEntryType)random.Next(8) : original.Type;
            byte[] payload = random.Next(2) == 0 ? [2, 0, .. CreateRows(random)] : random.Spoil(original.Payload.ToArray());
            var entry = JournalChain.Follow(at.Index, at.Chain, at.Epoch, type, payload);
            JournalFrame.Write(entry, frame);
            at = new AppliedPosition(entry.Index, entry.Epoch, entry.Chain);
        }

        sample.Forge(sample.Points[5] with { Journal = [sample.ForgeFrame(frame.WrittenSpan.ToArray())], Position = at });
    });

    // A checkpoint, and a snapshot, which a thread of the rows on disk would stumble over.
    [TestCase('k')]
    [TestCase('n')]
    public async Task Rows_that_match_their_hash_may_still_be_malformed(char kind)
    {
        var (sample, batch, frame) = (await CopyAsync(), new RowBatchWriter(), new ArrayBufferWriter<byte>());
        var (last, key) = (sample.Points[5], (byte[])[0, (byte)kind, 1]);
        batch.Put(key, [1]);
        var entry = JournalChain.Follow(last.Position.Index, last.Position.Chain, 1, JournalEntryType.Transaction, (byte[])[1, 0, .. batch.Written]);
        JournalFrame.Write(entry, frame);
        sample.Forge(last with
        {
            Journal = [.. last.Journal, sample.ForgeFrame(frame.WrittenSpan.ToArray())],
            Position = new AppliedPosition(entry.Index, entry.Epoch, entry.Chain),
            Rows = last.Rows + RowSum.Of(key, [1]),
        });
        Assert.That((await FailureOf(sample.RestoreAsync())).Message, Does.StartWith("the backup is inconsistent"));
    }

    [Test]
    public void An_entry_that_no_node_would_take_is_refused()
    {
        foreach (var (type, bytes) in new[] { ((JournalEntryType)0, 0), ((JournalEntryType)200, 0), (JournalEntryType.Config, JournalLimits.PayloadBytesMax + 1) })
        {
            var frame = new ArrayBufferWriter<byte>();
            JournalFrame.Write(new JournalEntry { Index = 1, Epoch = 1, Chain = 1, Type = type, Payload = new byte[bytes], PayloadCrc32C = 0 }, frame);
            Assert.That(JournalFrame.Read(frame.WrittenMemory), Is.Null);
        }
    }

    [GeneratedRegex("""(?<=":)("[^"]*"|\d+|\[\])""")]
    private static partial Regex JsonValue();

    private static string[] LimitsOf(string value, ObjectId last) => value[0] != '"'
        ? ["null", "-1", "0", "2147483647", "-9223372036854775808", "9223372036854775807", "18446744073709551615", "[null]", "[{}]"]
        : ["null", "1", "\"\"", "\"\\ud800\"", "\"9999-12-31T23:59:59.9Z\"", "\"0001-01-01T00:00:00Z\"", $"\"{last}\"", $"\"{default(ObjectId)}\""];

    // Mostly rows of the store, which a row store reads while it applies them.
    private static byte[] CreateRows(Random random)
    {
        var batch = new RowBatchWriter();
        for (var rows = random.Next(1, 12); rows > 0; rows--)
        {
            byte[] key = [(byte)(random.Next(5) == 0 ? 'N' : 0), random.GetItems("cfffhkmmmnst"u8, 1)[0], .. new byte[random.GetItems([0, 0, 0, 8, 16, 498], 1)[0]]];
            var value = new byte[random.GetItems([0, 3, 8, 20, 28, 60], 1)[0]];
            random.NextBytes(value);
            if (random.Next(8) == 0) batch.KeepOldValue(key, value);
            else batch.Put(key, value);
        }

        return batch.Written.ToArray();
    }

    private static Task FuzzAsync(Action<SampleBackup, Random> forge) => FuzzAsync(isOnDisk: false, forge);

    private static async Task FuzzAsync(bool isOnDisk, Action<SampleBackup, Random> forge)
    {
        var (original, directory) = (await CopyAsync(), Directory.CreateTempSubdirectory("backup-rows-"));
        try
        {
            for (var seed = 0; seed < (isOnDisk ? RoundsOnDisk : Rounds); seed++)
            {
                // Each round waits for flushes, whose thread gives way on busy cores.
                HangLimitAttribute.NoteProgress();
                using IRowStore rows = isOnDisk ? LmdbRowStore.Open(Path.Join(directory.FullName, $"{seed}"), new LmdbOptions { BootId = "boot" }) : new MemoryRowStore();
                var sample = original.Copy() with { Rows = rows };
                forge(sample, new Random(seed));
                await TryAsync(sample, $"seed {seed}", null);
            }
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    // The restore itself compares the content.
    private static async Task TryAsync(SampleBackup sample, string what, DateTimeOffset? at)
    {
        try
        {
            await sample.RestoreAsync(at);
        }
        catch (BackupException error) when (error.Fault != BackupFault.Unreachable && !error.Message.Contains('\n'))
        {
        }
        catch (Exception error) when (error is not AssertionException)
        {
            Assert.Fail($"{what}: {error}");
        }
    }
}
