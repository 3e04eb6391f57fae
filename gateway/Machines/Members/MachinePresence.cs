using Gateway.Replication.Control;
using Gateway.Replication.Standby;

namespace Gateway.Machines.Members;

/// <summary>Keys <c>alive/machines/NAME</c>: the machine is running. A witness has no gateway whose presence could show that.</summary>
internal sealed class MachinePresence(IControlPlane control, string machine, TimeProvider time) : IAsyncDisposable
{
    public const string Prefix = "alive/machines/";

    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(10);

    // A value under this key was left by an earlier process of this machine, so it may always be removed.
    private readonly Announcement _announcement = new(control, Prefix + machine, "{}", TimeToLive, _ => true, time);

    /// <summary>The names of the machines in a view of <see cref="Prefix"/>.</summary>
    public static IReadOnlySet<string> Read(ControlView view) => view.Values.Keys.Select(key => key[Prefix.Length..]).ToHashSet();

    public ValueTask DisposeAsync() => _announcement.DisposeAsync();
}
