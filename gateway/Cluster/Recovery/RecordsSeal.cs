using System.Buffers.Binary;
using System.IO.Compression;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Gateway.Cluster.Reports;
using Gateway.Replication.Links;
using Gateway.Replication.Store;

namespace Gateway.Cluster.Recovery;

/// <summary>Converts <see cref="SavedRecords"/> to and from the value of their row.</summary>
/// <remarks>
/// <code>
/// version (1) | length of the public part (4) | public part | nonce (12) | secret part, encrypted | tag (16)
/// </code>
/// Each part is the length of a JSON text (4), and that text compressed by Brotli. The tag covers both parts. Any thread.
/// </remarks>
internal sealed class RecordsSeal(ClusterSecret secret)
{
    private const byte Version = 1;
    private const int HeadBytes = 1 + sizeof(int);
    private const int TextBytesMax = 16 << 20;
    private const int Quality = 4;
    private const int WindowBits = 22;

    private readonly AdminSeal _seal = new(secret);

    /// <summary>Returns null if the value would not fit into a row.</summary>
    /// <exception cref="JsonException">The users or the administration cannot be read.</exception>
    public byte[]? Seal(SavedRecords records)
    {
        var open = PublicValues.Of(records.Values);
        var hidden = records.Values.Where(key => !JsonNode.DeepEquals(open.All.GetValueOrDefault(key), records.Values.All[key]));
        var text = new JsonObject
        {
            ["savedAt"] = records.SavedAt,
            ["values"] = open.ToJson(),
            ["configured"] = records.Configured.ToJson(),
        };
        if (Pack(text) is not { } first || Pack(hidden.ToJson()) is not { } second) return null;

        byte[] head = [Version, 0, 0, 0, 0, .. first];
        BinaryPrimitives.WriteInt32LittleEndian(head.AsSpan(1), first.Length);
        byte[] row = [.. head, .. _seal.Seal(second, ContextOf(head))];
        return row.Length <= RecordsRow.BytesMax ? row : null;
    }

    /// <summary>
    /// Returns only the public part if the row is of a cluster with another secret. Returns null if it is empty, is of a newer version, or
    /// was altered.
    /// </summary>
    public SavedRecords? Open(ReadOnlySpan<byte> row)
    {
        if (row.Length < HeadBytes || row[0] != Version) return null;

        var length = BinaryPrimitives.ReadInt32LittleEndian(row[1..]);
        if (length < 0 || length > row.Length - HeadBytes || ReadPublic(row.Slice(HeadBytes, length)) is not { } open) return null;
        if (!_seal.TryOpen(row[(HeadBytes + length)..], ContextOf(row[..(HeadBytes + length)]), out var hidden))
            return open.Values.Cluster == secret.Cluster ? null : open with { IsPartial = true };

        return ValuesOf(Unpack(hidden)) is { } values ? open with { Values = open.Values.With(values) } : null;
    }

    private static byte[] ContextOf(ReadOnlySpan<byte> head) => [.. "records"u8, .. head];

    private static SavedRecords? ReadPublic(ReadOnlySpan<byte> part) =>
        Unpack(part) is JsonObject text && text["savedAt"] is JsonValue time && time.TryGetValue(out DateTimeOffset savedAt)
        && ValuesOf(text["values"]) is { } values && ValuesOf(text["configured"]) is { } configured
            ? new SavedRecords(savedAt, values, configured)
            : null;

    private static ControlValues? ValuesOf(JsonNode? node) => node is JsonObject values && values.All(value => value.Value is not null)
        ? new ControlValues(values.Select(value => KeyValuePair.Create(value.Key, value.Value!)))
        : null;

    private static byte[]? Pack(JsonNode node)
    {
        var text = Encoding.UTF8.GetBytes(node.ToJsonString());
        if (text.Length > TextBytesMax) return null;

        var part = new byte[sizeof(int) + BrotliEncoder.GetMaxCompressedLength(text.Length)];
        BinaryPrimitives.WriteInt32LittleEndian(part, text.Length);
        return BrotliEncoder.TryCompress(text, part.AsSpan(sizeof(int)), out var written, Quality, WindowBits)
            ? part[..(sizeof(int) + written)]
            : null;
    }

    private static JsonNode? Unpack(ReadOnlySpan<byte> part)
    {
        if (!BinaryPrimitives.TryReadInt32LittleEndian(part, out var length) || length is < 0 or > TextBytesMax) return null;

        var text = new byte[length];
        try
        {
            return BrotliDecoder.TryDecompress(part[sizeof(int)..], text, out _) ? JsonNode.Parse(text) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
