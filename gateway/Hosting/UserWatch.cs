using Gateway.Cluster.Records;
using Gateway.Identity.Users;
using Gateway.Replication.Control;
using Microsoft.Extensions.Logging;

namespace Gateway.Hosting;

/// <summary>
/// Learns of changes that other gateways make to the users. So users that were removed there lose their sessions here.
/// </summary>
internal sealed class UserWatch : IAsyncDisposable
{
    private readonly ControlWatch _watch;

    public UserWatch(IControlPlane control, UserDirectory users, BackgroundLoops loops, ILogger logger)
    {
        var told = 0L;
        _watch = new ControlWatch(control, UserDirectory.Key, LearnAsync, loops, logger);

        Task LearnAsync(ControlView view, CancellationToken cancellation)
        {
            var newest = users.Learn(view.Values.GetValueOrDefault(UserDirectory.Key));
            if (newest.Repeated.Count > 0 && newest.Version != told)
                Log.UsersRepeated(logger, string.Join(", ", newest.Repeated.Select(UserName.ForLog)));
            told = newest.Version;
            return Task.CompletedTask;
        }
    }

    public ValueTask DisposeAsync() => _watch.DisposeAsync();
}
