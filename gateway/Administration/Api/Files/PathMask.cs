using Gateway.Cluster.Reports;
using Gateway.FileSystem;
using Gateway.FileSystem.Trees;
using Gateway.Identity.Users;

namespace Gateway.Administration.Api.Files;

/// <summary>
/// Hides from one caller the names in directories that it may not list: <c>/hr/layoffs.xlsx</c> becomes <c>/hr/…</c>. Administrators see
/// all. Each gateway masks its own items before it filters them, so that a search does not confirm a guess.
/// </summary>
internal sealed class PathMask(ApiCall call)
{
    private const string Hidden = "…";

    /// <summary>The most directories that one request checks with a volume's owner. Names in further ones are hidden.</summary>
    private const int QuestionsMax = 256;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly Dictionary<(string Volume, string Directory), bool> _listable = [];
    private bool _isOwnerSlow;

    public bool ShowsAll => call.Identity.Role == Role.Administrator;

    /// <summary>For a volume that is served here. In any other, all names are hidden.</summary>
    public string Apply(string volume, string path)
    {
        if (ShowsAll) return path;

        var tree = call.Gateway.Server.Find(volume);
        return Cut(path, tree is null ? 0 : VisibleNames.Count(tree, [.. PathNames.Split(path)], FileVisit.CallerOf(call)));
    }

    /// <summary>The differences that name paths belong to no node.</summary>
    public VerifyReport Apply(VerifyReport report)
    {
        var differences = report.Differences.Select(one => !ShowsAll && one.Node.Length == 0 && one.Problem.Contains('/')
            ? one with { Problem = "a file or directory is unreadable or counted incorrectly; only administrators see its path" }
            : one);
        return report with { Differences = [.. differences] };
    }

    /// <summary>For any volume.</summary>
    public async ValueTask<string> ApplyAsync(string volume, string path)
    {
        if (ShowsAll || call.Gateway.Server.Find(volume) is not null) return Apply(volume, path);

        var names = PathNames.Of(path);
        var visible = 0;
        while (visible < names.Length && await MayListAsync(volume, "/" + string.Join('/', names[..visible]))) visible++;
        return Cut(path, visible);
    }

    /// <summary>Masks a path where a text names it. The text stays as it is without a volume or a path.</summary>
    public async ValueTask<string> ApplyInAsync(string text, string? volume, string? path) => volume is null || path is not [_, ..]
        ? text
        : text.Replace(path, await ApplyAsync(volume, path), StringComparison.Ordinal);

    private static string Cut(string path, int visible)
    {
        var names = PathNames.Of(path);
        return visible >= names.Length ? path : "/" + string.Join('/', [.. names[..visible], Hidden]);
    }

    private async ValueTask<bool> MayListAsync(string volume, string directory)
    {
        if (_listable.TryGetValue((volume, directory), out var known)) return known;
        if (_listable.Count == QuestionsMax || _isOwnerSlow) return false;

        var target = $"volumes/{Uri.EscapeDataString(volume)}/files?limit=1&path={Uri.EscapeDataString(directory)}";
        var owner = call.Gateway.Volumes.Find(volume)?.Status.Owner;
        var began = call.Gateway.Time.GetTimestamp();
        var mayList = await call.Api.Peers.TryAskAsync<Listing>(call, owner, target, Patience) is not null;
        _isOwnerSlow = call.Gateway.Time.GetElapsedTime(began) > Patience / 2;
        return _listable[(volume, directory)] = mayList;
    }
}
