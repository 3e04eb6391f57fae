using System.Text.Json.Nodes;
using Gateway.Telemetry.Audit;

namespace Gateway.Tests.Administration.Api;

/// <summary>The type and meaning of each parameter of a path or query. A test finds those that are missing here.</summary>
internal static class OpenApiParameters
{
    private static readonly Dictionary<string, (string Type, string? Format, string Description)> Known = new()
    {
        ["address"] = ("string", null, "An IP address, without a prefix."),
        ["after"] = ("integer", "int64", "Continue after this: the `next` of the last page, or the last `second` of the load."),
        ["all"] = ("boolean", null, "Read all of the present state, and not only a sample."),
        ["at"] = ("string", null, "A time such as 2026-12-18T14:05:00Z, or the name of a snapshot. The current version if absent."),
        ["before"] = ("string", null, "Only records before this time (RFC 3339). The `time` of the last record gives the next page."),
        ["below"] = ("boolean", null, "Include all directories below. The names are then paths from `path`."),
        ["confirmed"] = ("boolean", null, "Proceed even if clients lose their access."),
        ["cursor"] = ("string", null, "The `next` of the page before, which must have the same order."),
        ["day"] = ("boolean", null, "Return a day by minute instead of ten minutes by second."),
        ["descending"] = ("boolean", null, "Reverse the order. Directories still come first."),
        ["did"] = ("string", null, $"Only records of this kind: {string.Join(", ", AuditRecord.Verbs)}."),
        ["directories"] = ("boolean", null, "Only directories."),
        ["find"] = ("string", null, "A part of the path, user or address. For files: of the name, or a pattern. For accounts: its start."),
        ["force"] = ("boolean", null, "Proceed even if clients use the volume or its owner is unreachable."),
        ["host"] = ("string", null, "The name or address by which clients reach the gateway."),
        ["id"] = ("string", null, "The id from the list: `id` of a client or an open, `holder` of a lock."),
        ["job"] = ("integer", "int64", "The `id` of a job."),
        ["kind"] = ("string", null, "directory, user or group."),
        ["limit"] = ("integer", "int32", "The maximum number of items."),
        ["machines"] = ("boolean", null, "Add the list of the machines, for which all gateways are asked."),
        ["name"] = ("string", null, "The name of the object. For a quota: a path, a name, or a numeric id."),
        ["now"] = ("boolean", null, "Copy the missing data before responding."),
        ["offset"] = ("integer", "int64", "Where the piece belongs in the file: the `received` of the last response, or 0."),
        ["path"] = ("string", null, "A path from the root of the volume. For an export, the path that clients mount."),
        ["recursive"] = ("boolean", null, "Delete a directory with all its contents."),
        ["replace"] = ("boolean", null, "Replace the content of an existing file. Its owner, permissions and streams stay."),
        ["selection"] = ("string", null, "An id from the operation `selections`. The whole directory if absent."),
        ["since"] = ("string", null, "Only records from this time on (RFC 3339)."),
        ["size"] = ("integer", "int64", "The size of the whole file. Required."),
        ["sort"] = ("string", null, "name, size or time. By name if absent."),
        ["strict"] = ("boolean", null, "Return 503 for warnings too."),
        ["test"] = ("boolean", null, "Test the keys against a domain controller now."),
        ["ticket"] = ("string", null, "A code from the operation `tickets`, instead of a token. It works once."),
        ["upload"] = ("string", null, "An id that the client chooses. It must change when the content of the file does."),
        ["user"] = ("string", null, "The name of a user."),
        ["volume"] = ("string", null, "The name of a volume. The first one is `files`."),
    };

    public static JsonObject Describe(string name, bool isInPath)
    {
        var (type, format, description) = Known.GetValueOrDefault(name, ("string", null, ""));
        var schema = new JsonObject { ["type"] = type };
        if (format is not null) schema["format"] = format;
        return new JsonObject
        {
            ["name"] = name,
            ["in"] = isInPath ? "path" : "query",
            ["description"] = description,
            ["required"] = isInPath,
            ["schema"] = schema,
        };
    }
}
