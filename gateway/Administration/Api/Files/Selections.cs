using Gateway.Administration.Api.Access;

namespace Gateway.Administration.Api.Files;

/// <summary>The names that are chosen for archives. A browser downloads by a URL, which is too short for them. Any thread.</summary>
internal sealed class Selections(TimeProvider time)
{
    public const int BodyBytesMax = 256 << 10;

    private const int SelectionsMax = 32;

    private static readonly TimeSpan Life = TimeSpan.FromMinutes(1);

    private readonly OrderedDictionary<(string? User, string Id), (IReadOnlyList<string> Names, long Made)> _kept = [];

    public string Add(ApiIdentity caller, IReadOnlyList<string> names)
    {
        var id = TokenSeal.NewId();
        lock (_kept)
        {
            if (_kept.Count == SelectionsMax) _kept.RemoveAt(0);
            _kept.Add((caller.Origin.User, id), (names, time.GetTimestamp()));
        }

        return id;
    }

    /// <exception cref="ApiException">The caller has no such selection.</exception>
    public IReadOnlyList<string> Take(ApiIdentity caller, string id)
    {
        lock (_kept)
        {
            return _kept.Remove((caller.Origin.User, id), out var found) && time.GetElapsedTime(found.Made) < Life
                ? found.Names
                : throw new ApiException(404, "the selection has expired, or has been used", "begin the download again");
        }
    }
}
