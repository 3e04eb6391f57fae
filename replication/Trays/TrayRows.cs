using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Text;
using Gateway.Replication.Rows;

namespace Gateway.Replication.Trays;

/// <summary>
/// The rows of trays. The key ends with epoch (8) and number (4). The value:
/// <code>
/// version (1) | opened (8) | next number (4) | count (1) | shards | count (1) | pending shards | class (1), unless 0
/// shard: number (4) | k (1) | column (1) | length (1) | node
/// </code>
/// </summary>
public static class TrayRows
{
    private const byte Version = 1;
    private const int KeyBytes = 14;

    public static byte[] KeyOf(TrayId tray)
    {
        var key = new byte[KeyBytes];
        StoreKeys.Tray.CopyTo(key);
        BinaryPrimitives.WriteUInt64BigEndian(key.AsSpan(2), tray.Epoch);
        BinaryPrimitives.WriteUInt32BigEndian(key.AsSpan(10), tray.Number);
        return key;
    }

    public static bool TryReadKey(ReadOnlySpan<byte> key, out TrayId tray)
    {
        var isTray = key.Length == KeyBytes && key.StartsWith(StoreKeys.Tray);
        tray = isTray
            ? new TrayId(BinaryPrimitives.ReadUInt64BigEndian(key[2..]), BinaryPrimitives.ReadUInt32BigEndian(key[10..]))
            : default;
        return isTray;
    }

    /// <inheritdoc cref="Read" path="/exception"/>
    public static Tray? Find(IRowReader rows, TrayId tray) => rows.TryGet(KeyOf(tray), out var value) ? Read(tray, value) : null;

    /// <summary>In the order of their ids. The rows must stay open meanwhile.</summary>
    public static IEnumerable<Tray> ReadAll(IRowReader rows)
    {
        using var cursor = rows.OpenCursor();
        for (var found = cursor.Seek(StoreKeys.Tray); found && TryReadKey(cursor.Key, out var id); found = cursor.MoveNext())
            yield return Read(id, cursor.Value);
    }

    public static byte[] ToValue(Tray tray)
    {
        using var value = new MemoryStream();
        using var writer = new BinaryWriter(value);
        writer.Write(Version);
        writer.Write(tray.OpenedSecond);
        writer.Write(tray.NextNumber);
        Write(writer, tray.Shards);
        Write(writer, tray.Pending);
        if (tray.Class != 0) writer.Write(tray.Class);
        return value.ToArray();
    }

    /// <exception cref="InvalidDataException">The row is of a version that this program does not know.</exception>
    public static Tray Read(TrayId id, ReadOnlySpan<byte> value)
    {
        if (value is not [Version, ..]) throw new InvalidDataException($"The row of tray {id} has an unknown version.");

        var rest = value[13..];
        return new Tray(id, BinaryPrimitives.ReadInt64LittleEndian(value[1..]), ReadShards(ref rest))
        {
            NextNumber = BinaryPrimitives.ReadUInt32LittleEndian(value[9..]),
            Pending = ReadShards(ref rest),
            Class = rest.IsEmpty ? (byte)0 : rest[0],
        };
    }

    private static void Write(BinaryWriter writer, ImmutableArray<Shard> shards)
    {
        writer.Write((byte)shards.Length);
        foreach (var shard in shards)
        {
            var node = Encoding.UTF8.GetBytes(shard.Node);
            writer.Write(shard.Number);
            writer.Write([(byte)shard.DataColumns, (byte)shard.Column, (byte)node.Length, .. node]);
        }
    }

    private static ImmutableArray<Shard> ReadShards(ref ReadOnlySpan<byte> rest)
    {
        var shards = ImmutableArray.CreateBuilder<Shard>(rest[0]);
        for (rest = rest[1..]; shards.Count < shards.Capacity; rest = rest[(7 + rest[6])..])
        {
            var node = Encoding.UTF8.GetString(rest.Slice(7, rest[6]));
            shards.Add(new Shard(node, BinaryPrimitives.ReadUInt32LittleEndian(rest), rest[4], rest[5]));
        }

        return shards.MoveToImmutable();
    }
}
