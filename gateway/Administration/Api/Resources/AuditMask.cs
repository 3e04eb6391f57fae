using System.Text.RegularExpressions;
using Gateway.Administration.Api.Files;
using Gateway.Telemetry.Audit;

namespace Gateway.Administration.Api.Resources;

/// <summary>Applies a <see cref="PathMask"/> to all paths in an audit record.</summary>
internal static partial class AuditMask
{
    /// <summary>A request of the API that names a path. It is not escaped, so all the rest counts as the path.</summary>
    [GeneratedRegex(@"^\w+ volumes/(?<volume>[^/]+)/(?:quotas/directory\?name|[^?]*\?(?:.*?&)??path)=(?<path>.*)", RegexOptions.Singleline)]
    private static partial Regex Request { get; }

    public static async ValueTask<AuditRecord> ApplyAsync(PathMask mask, AuditRecord record)
    {
        if (record.Volume is { } volume)
        {
            return record with
            {
                Path = record.Path is null ? null : await mask.ApplyAsync(volume, record.Path),
                To = record.To is null ? null : await mask.ApplyAsync(volume, record.To),

                // The detail of a restore begins with its source path.
                Detail = record.Detail is null ? null : await mask.ApplyAsync(volume, record.Detail),
            };
        }

        if (Request.Match(record.Detail ?? "") is not { Success: true } request) return record;

        var path = request.Groups["path"];
        return record with { Detail = record.Detail![..path.Index] + await mask.ApplyAsync(request.Groups["volume"].Value, path.Value) };
    }
}
