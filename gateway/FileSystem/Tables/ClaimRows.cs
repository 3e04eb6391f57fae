using System.Buffers.Binary;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Tables;

/// <summary>Reads and writes the rows of claims.</summary>
/// <remarks>
/// <code>
/// "#claims"      0x01 | inode of /claims (8) | number of claims (4)
/// 'c' | name     0x01 | JSON
/// 'j' | inode    0x01 | name      while the claim is not done
/// </code>
/// </remarks>
internal static class ClaimRows
{
    private const byte Version = 1;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { Converters = { new JsonStringEnumConverter() } };

    public static ReadOnlySpan<byte> TopName => "claims"u8;

    public static string PathOf(string name) => $"/claims/{name}";

    /// <summary>The inode of <c>/claims</c>; 0 before the first claim, even if a user has a directory of that name.</summary>
    public static ulong Top(IRowReader rows) =>
        rows.TryGet(RowKeys.Claims, out var row) ? BinaryPrimitives.ReadUInt64LittleEndian(Content(row)) : 0;

    public static int Count(IRowReader rows) =>
        rows.TryGet(RowKeys.Claims, out var row) ? BinaryPrimitives.ReadInt32LittleEndian(Content(row)[8..]) : 0;

    public static void PutTop(MutationContext rows, ulong top, int count)
    {
        Span<byte> row = stackalloc byte[1 + 8 + 4];
        row[0] = Version;
        BinaryPrimitives.WriteUInt64LittleEndian(row[1..], top);
        BinaryPrimitives.WriteInt32LittleEndian(row[9..], count);
        rows.Put(RowKeys.Claims, row);
    }

    public static Claim? Find(IRowReader rows, string name) => Find(rows, Encoding.UTF8.GetBytes(name));

    /// <summary>The claim whose directory this is.</summary>
    public static Claim? Find(IRowReader rows, ulong directory) =>
        NameRows.TryGetOwn(rows, directory, out var above, out var name) && above == Top(rows) ? Find(rows, name) : null;

    /// <summary>True for the name of <c>/claims</c>, and for that of a claim in it.</summary>
    public static bool Pins(IRowReader rows, ulong directory, ReadOnlySpan<byte> name) => directory == InodeId.RootInode
        ? name.SequenceEqual(TopName) && Top(rows) != 0
        : directory == Top(rows) && rows.TryGet(KeyOf(name), out _);

    /// <summary>In the order of their names, from the first one after the given name.</summary>
    public static IEnumerable<Claim> List(IRowReader rows, string after)
    {
        using var cursor = rows.OpenCursor();
        var more = cursor.Seek(KeyOf(Encoding.UTF8.GetBytes(after + '\0')));
        for (; more && cursor.Key[0] == RowKeys.ClaimPrefix; more = cursor.MoveNext()) yield return Read(cursor.Value);
    }

    /// <summary>The claims that are not done, the oldest first.</summary>
    public static List<Claim> ListCopies(IRowReader rows)
    {
        var found = new List<Claim>();
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek([RowKeys.ClaimCopyPrefix]); more && cursor.Key[0] == RowKeys.ClaimCopyPrefix; more = cursor.MoveNext())
            found.Add(Find(rows, Content(cursor.Value)) ?? throw new InvalidDataException("A copy has no claim."));
        return found;
    }

    public static void Put(MutationContext rows, Claim claim)
    {
        var (name, copy) = (Encoding.UTF8.GetBytes(claim.Name), RowKeys.One(RowKeys.ClaimCopyPrefix, claim.Directory));
        rows.Put(KeyOf(name), [Version, .. JsonSerializer.SerializeToUtf8Bytes(claim, Json)]);
        if (claim.Stage != ClaimStage.Done) rows.Put(copy, [Version, .. name]);
        else if (rows.TryGet(copy, out _)) rows.Delete(copy);
    }

    /// <summary>Only for a claim that is done.</summary>
    public static void Delete(MutationContext rows, ReadOnlySpan<byte> name)
    {
        rows.Delete(KeyOf(name));
        PutTop(rows, Top(rows), Count(rows) - 1);
    }

    private static Claim? Find(IRowReader rows, ReadOnlySpan<byte> name) => rows.TryGet(KeyOf(name), out var row) ? Read(row) : null;

    private static byte[] KeyOf(ReadOnlySpan<byte> name) => [RowKeys.ClaimPrefix, .. name];

    private static Claim Read(ReadOnlySpan<byte> row) => JsonSerializer.Deserialize<Claim>(Content(row), Json)!;

    private static ReadOnlySpan<byte> Content(ReadOnlySpan<byte> row) =>
        row is [Version, .. var content] ? content : throw new InvalidDataException("A row of the claims is malformed.");
}
