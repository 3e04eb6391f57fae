using Gateway.Hosting;

namespace Gateway.Api.Transport;

/// <summary>A list from all gateways.</summary>
/// <param name="Silent">The gateways that did not answer. Their items are missing.</param>
internal sealed record Gathered<T>(IReadOnlyList<T> Items, IReadOnlyList<string> Silent)
{
    public Gathered<T> Arrange(Func<IEnumerable<T>, IEnumerable<T>> arrange) => this with { Items = [.. arrange(Items)] };
}

/// <summary>Asks the other gateways in the name of a caller. Nobody is redirected, because that breaks proxies. Any thread.</summary>
internal sealed class Peers(GatewayParts gateway) : IDisposable
{
    private static readonly TimeSpan UsualPatience = TimeSpan.FromSeconds(2);

    private readonly PeerClient _client = new(gateway);

    /// <param name="target">An operation that answers with a <see cref="Gathered{T}"/>.</param>
    public async Task<Gathered<T>> GatherAsync<T>(ApiCall call, string target, IEnumerable<T> own, TimeSpan? patience = null)
    {
        var others = call.Identity.IsForwarded ? [] : gateway.Gateways.Others.ToList();
        var asking = Task.WhenAll(others.Select(other => _client.TryAskAsync<Gathered<T>>(call, other, target, patience ?? UsualPatience)));
        var (items, answers) = (own.ToList(), await asking);
        return new Gathered<T>(
            [.. items, .. answers.SelectMany(answer => answer?.Items ?? [])],
            [.. others.Where((_, at) => answers[at] is null).Select(other => other.Name)]);
    }

    /// <summary>Lets another gateway answer. False if the name is null or of this gateway, or if that one has no API.</summary>
    public async Task<bool> TryForwardAsync(ApiCall call, string? name, string hint)
    {
        if (name is null || call.Identity.IsForwarded || gateway.Gateways.Find(name) is not { Record.Console: not null } other)
            return false;

        await _client.ForwardAsync(call, other, hint);
        return true;
    }

    public void Dispose() => _client.Dispose();
}
