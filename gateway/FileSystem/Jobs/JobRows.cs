using System.Text.Json;
using System.Text.Json.Serialization;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Jobs;

/// <summary>Reads and writes the records of jobs.</summary>
/// <remarks>
/// <code>
/// 'k' | 0 while it is active, then 1 (8) | id (8)     0x01 | JSON
/// </code>
/// </remarks>
internal static class JobRows
{
    /// <summary>Of each kind, so that many small restores do not push out the result of a verification.</summary>
    public const int EndedMax = 16;

    private const byte Version = 1;
    private const ulong Active = 0;
    private const ulong Ended = 1;
    private const int PathLettersMax = 8192;

    public static List<JobRecord> ListActive(IRowReader rows) => List(rows, Active);

    public static List<JobRecord> List(IRowReader rows) => [.. List(rows, Active), .. List(rows, Ended)];

    public static JobRecord? FindActive(IRowReader rows, long id) => rows.TryGet(KeyOf(Active, id), out var row) ? Read(row) : null;

    /// <summary>Gives a record the next id.</summary>
    public static JobRecord Add(MutationContext rows, JobRecord record)
    {
        // A path that is cut could name a directory above, which an undo must not touch.
        if (record.Path.Length > PathLettersMax) record = record with { Path = record.Path[..PathLettersMax] + "…", Undo = 0 };
        Put(rows, record = record with { Id = List(rows).Select(one => one.Id).DefaultIfEmpty().Max() + 1 });
        return record;
    }

    public static void Put(MutationContext rows, JobRecord record)
    {
        if (!record.IsActive())
        {
            rows.Delete(KeyOf(Active, record.Id));

            // The highest id stays whatever the clocks have said, so that no id is used twice.
            var others = List(rows, Ended).Where(one => one.Kind == record.Kind).SkipLast(1);
            foreach (var old in others.OrderBy(one => one.Ended ?? one.Began).SkipLast(EndedMax - 2)) rows.Delete(KeyOf(Ended, old.Id));
        }

        var json = JsonSerializer.SerializeToUtf8Bytes(record, JobJson.Default.JobRecord);
        rows.Put(KeyOf(record.IsActive() ? Active : Ended, record.Id), [Version, .. json]);
    }

    private static List<JobRecord> List(IRowReader rows, ulong phase)
    {
        var found = new List<JobRecord>();
        using var cursor = rows.OpenCursor();
        var more = cursor.Seek(KeyOf(phase, 0));
        for (; more && RowKeys.HasPrefix(cursor.Key, RowKeys.JobPrefix, phase); more = cursor.MoveNext()) found.Add(Read(cursor.Value));
        return found;
    }

    private static ReadOnlySpan<byte> KeyOf(ulong phase, long id) =>
        RowKeys.Two(new byte[RowKeys.TwoNumbersBytes], RowKeys.JobPrefix, phase, unchecked((ulong)id));

    private static JobRecord Read(ReadOnlySpan<byte> row) => row is [Version, .. var json]
        ? JsonSerializer.Deserialize(json, JobJson.Default.JobRecord)!
        : throw new InvalidDataException("The record of a job is malformed.");
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(JobRecord))]
internal sealed partial class JobJson : JsonSerializerContext;
