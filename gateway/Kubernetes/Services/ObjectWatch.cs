using System.Collections.Immutable;
using System.Runtime.ExceptionServices;
using k8s;
using k8s.Models;
using Microsoft.Extensions.Logging;

namespace Gateway.Kubernetes.Services;

/// <summary>Follows the objects of one kind. The last known ones stay in use while the API server is unreachable.</summary>
/// <remarks>Has its own loop, which alone calls <c>changed</c>.</remarks>
internal sealed class ObjectWatch<T>(BackgroundLoops loops, ILogger logger) : IAsyncDisposable
    where T : IKubernetesObject<V1ObjectMeta>
{
    private readonly BackgroundLoop _loop =
        new($"watch the objects of type {typeof(T).Name}", loops, logger) { IsExpected = KubernetesApi.IsFailure };
    private volatile ImmutableDictionary<string, T>? _known;

    /// <summary>The changes after a resource version.</summary>
    public delegate IAsyncEnumerable<(WatchEventType, T)> Watch(string version, Action<Exception> failed, CancellationToken stop);

    /// <summary>By name; null until they have been listed.</summary>
    public IReadOnlyDictionary<string, T>? Known => _known;

    public void Start<TList>(Func<CancellationToken, Task<TList>> list, Watch watch, Action changed)
        where TList : IKubernetesObject<V1ListMeta>, IItems<T> => _loop.Start(async stop =>
    {
        var listed = await list(stop);
        var known = _known = listed.Items.ToImmutableDictionary(item => item.Name());
        changed();
        _loop.NoteSuccess();
        await foreach (var (type, item) in watch(listed.Metadata.ResourceVersion, ExceptionDispatchInfo.Throw, stop))
        {
            known = _known = type == WatchEventType.Deleted ? known.Remove(item.Name()) : known.SetItem(item.Name(), item);
            changed();
        }

        // The server ends every watch after some loops.Time.
        return TimeSpan.FromSeconds(1);
    });

    public ValueTask DisposeAsync() => _loop.DisposeAsync();
}
