using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Gateway.Replication.Store;
using ZstdSharp;

namespace Gateway.Replication.Tests.Backups;

/// <summary>Reads a backup by backup-format.md alone. The reader uses no class of the product, so a change of the format fails here.</summary>
public sealed class BackupFormatTests
{
    [Test]
    public async Task The_description_is_enough_to_get_all_files_back()
    {
        var sample = await SampleBackup.CopyAsync();
        var files = new Reader(sample.Target.Objects, BackedUpVolume.Key.Reveal()).ReadFiles();
        Assert.That(files.Keys, Is.EquivalentTo(sample.Files.Keys));
        foreach (var (name, content) in files) Assert.That(content, Is.EqualTo(sample.Files[name].Content));
    }

    [Test]
    public async Task It_also_covers_a_checkpoint_with_deltas()
    {
        var target = new MemoryTarget();
        await using var volume = await BackedUpVolume.StartAsync(target, store: new VolumeStoreOptions { LayeredBytesMin = 1 });
        for (var file = 0; file < 203; file++)
        {
            await volume.WriteAsync($"{file}", 10);
            if (file < 200) continue;
            await volume.Volume.Execute(context => context.Delete(Encoding.UTF8.GetBytes($"N{file - 200}")));
            await volume.Volume.Store.WriteCheckpointAsync();
        }

        Assert.That((await volume.BackUpAsync()).Base![0], Is.EqualTo(3));
        var files = new Reader(target.Objects, BackedUpVolume.Key.Reveal()).ReadFiles();
        Assert.That(files.Keys, Is.EquivalentTo(Enumerable.Range(3, 200).Select(file => $"{file}")));
        Assert.That(files["202"], Is.EqualTo(volume.Files["202"].Content));
    }

    // Keys of rows are kept in hexadecimal.
    private sealed class Reader(IReadOnlyDictionary<string, byte[]> objects, string recoveryKey)
    {
        private readonly byte[] _key = Convert.FromHexString(recoveryKey.Replace("-", ""));
        private readonly string _volume = objects.Keys.First(name => name.Contains('/')).Split('/')[0];
        private readonly Dictionary<string, byte[]> _catalog = [];
        private readonly Dictionary<string, byte[]> _rows = [];

        public Dictionary<string, byte[]> ReadFiles()
        {
            Assert.That(SHA256.HashData(_key.AsSpan(0, 32))[..4], Is.EqualTo(_key[32..]));
            var marker = JsonElement.Parse(objects["nasgate-backup"]);
            Assert.That(marker.GetProperty("format").GetInt32(), Is.EqualTo(1));
            Assert.That(marker.GetProperty("keyCheck").GetBytesFromBase64(), Is.EqualTo(Derive($"nasgate-backup {marker.GetProperty("id").GetString()}")));

            List<JsonElement> chain = [ReadPoint(objects.Keys.Where(name => name.StartsWith($"{_volume}/points/", StringComparison.Ordinal)).Max(StringComparer.Ordinal)!)];
            while (chain[0].TryGetProperty("previous", out var previous)) chain.Insert(0, ReadPoint($"{_volume}/points/{previous.GetString()}"));
            var content = chain[^1].GetProperty("content");
            Assert.That(content.GetProperty("missingBaseBytes").GetInt64() + content.GetProperty("missingBytes").GetInt64(), Is.Zero);

            foreach (var frame in ReadFrames(chain, "catalog")) Apply(frame, _catalog);
            var index = LoadBase(chain[0].GetProperty("base").GetBytesFromBase64());
            foreach (var frame in ReadFrames(chain, "journal")) index = Replay(frame, index);
            Assert.That(index, Is.EqualTo(chain[^1].GetProperty("position").GetProperty("index").GetUInt64()));
            Assert.That(_rows, Has.Count.EqualTo(chain[^1].GetProperty("rows").GetProperty("count").GetInt64()));
            return _rows.Where(row => row.Key.StartsWith("4E", StringComparison.Ordinal))
                .ToDictionary(row => Encoding.UTF8.GetString(Convert.FromHexString(row.Key[2..])), row => ReadSlice(row.Value));
        }

        private static void Apply(byte[] batch, Dictionary<string, byte[]> rows)
        {
            using var reader = new BinaryReader(new MemoryStream(batch));
            while (reader.BaseStream.Position < batch.Length)
            {
                var (change, keyBytes) = (reader.ReadByte(), reader.Read7BitEncodedInt());
                var valueBytes = change == 2 ? 0 : reader.Read7BitEncodedInt();
                var (key, value) = (Convert.ToHexString(reader.ReadBytes(keyBytes)), reader.ReadBytes(valueBytes));
                if (change == 1) rows[key] = value;
                else if (change == 2) rows.Remove(key);
            }
        }

        private byte[] Derive(string name) => HKDF.DeriveKey(HashAlgorithmName.SHA256, _key[..32], 32, "nasgate backup"u8.ToArray(), Encoding.UTF8.GetBytes(name));

        private byte[] ReadFrame(string name, int offset, int length)
        {
            var (compressed, associated) = (new byte[length - 28], new byte[8]);
            var frame = objects[name].AsSpan(offset, length);
            BinaryPrimitives.WriteInt64LittleEndian(associated, offset);
            using var gcm = new AesGcm(Derive(name), 16);
            gcm.Decrypt(frame[..12], frame[12..^16], frame[^16..], compressed, associated);
            using var zstd = new Decompressor();
            return zstd.Unwrap(compressed).ToArray();
        }

        private JsonElement ReadPoint(string name) => JsonElement.Parse(ReadFrame(name, 0, objects[name].Length));

        private IEnumerable<byte[]> ReadFrames(List<JsonElement> chain, string member) =>
            from point in chain
            from place in point.GetProperty(member).EnumerateArray()
            select ReadFrame($"{_volume}/packs/{place.GetProperty("pack").GetString()}", place.GetProperty("offset").GetInt32(), place.GetProperty("length").GetInt32());

        private byte[] ReadSlice(byte[] reference)
        {
            var row = _catalog[$"73{BitConverter.ToUInt64(reference, 0):X16}{BitConverter.ToUInt64(reference, 8):X16}"];
            Assert.That(row[..8], Is.EqualTo(reference[16..]));
            var id = Convert.ToHexStringLower(row, 8, 28);
            var name = $"{_volume}/packs/{id[..48]}-{id[48..53]}/{id[53..]}";
            Assert.That(BitConverter.ToInt32(objects[name], objects[name].Length - 4), Is.InRange(28, objects[name].Length));
            return ReadFrame(name, BitConverter.ToInt32(row, 36), BitConverter.ToInt32(row, 40));
        }

        private ulong LoadBase(byte[] manifest)
        {
            using var reader = new BinaryReader(new MemoryStream(manifest));
            var hasDeltas = manifest[0] == 3;
            reader.ReadBytes(hasDeltas ? 65 : 57);
            for (var layers = hasDeltas ? reader.ReadByte() : 1; layers > 0; layers--)
            {
                if (hasDeltas) reader.ReadBytes(9);
                for (var slices = reader.ReadInt32(); slices > 0; slices--)
                {
                    var slice = ReadSlice(reader.ReadBytes(24));
                    Assert.That(slice[..4], Is.EqualTo("NCPK"u8.ToArray()));
                    Apply(slice[16..], _rows);
                }
            }

            return BitConverter.ToUInt64(manifest, 1);
        }

        private ulong Replay(byte[] frame, ulong index)
        {
            for (var at = 0; at < frame.Length; at += 29 + BitConverter.ToInt32(frame, at + 25))
            {
                Assert.That(BitConverter.ToUInt64(frame, at), Is.EqualTo(++index));
                if (frame[at + 24] == 2) Apply(frame[(at + 31)..(at + 29 + BitConverter.ToInt32(frame, at + 25))], _rows);
            }

            return index;
        }
    }
}
