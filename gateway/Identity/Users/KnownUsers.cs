using System.Globalization;
using System.Text.Json;
using Gateway.Replication.Control;

namespace Gateway.Identity.Users;

/// <summary>The list of users at one moment.</summary>
/// <param name="Version">The version of the list; 0 if there has never been one.</param>
/// <param name="Users">The users by name.</param>
internal sealed record UserSnapshot(long Version, Dictionary<string, UserRecord> Users)
{
    /// <summary>What uid 0 is called, unless a user has that uid or this name.</summary>
    public const string RootName = "root";

    /// <summary>The names that the list has more than once.</summary>
    public IReadOnlyList<string> Repeated { get; init; } = [];

    private ILookup<uint, string> Names => field ??= Users.Values.ToLookup(user => user.Uid, user => user.Name);

    /// <summary>The name of the user with a uid, or else the number.</summary>
    public string NameOf(uint uid) =>
        Names[uid].FirstOrDefault() ?? (uid == 0 && !Users.ContainsKey(RootName) ? RootName : uid.ToString(CultureInfo.InvariantCulture));
}

/// <summary>The latest known users. They are still used for a while when the control plane does not answer.</summary>
/// <remarks>Any thread.</remarks>
internal sealed class KnownUsers(IControlPlane control, TimeProvider time)
{
    /// <summary>How long the last list may be used after the control plane has last confirmed it.</summary>
    public static readonly TimeSpan KnownMax = TimeSpan.FromHours(24);

    /// <summary>How long a logon waits for the newest list.</summary>
    private static readonly TimeSpan LookTimeout = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private volatile UserSnapshot _newest = new(0, []);
    private long _confirmedAt;

    /// <summary>Called when there is a newer list. Must not throw.</summary>
    public required Action Replaced { get; init; }

    public UserSnapshot Newest => _newest;

    /// <exception cref="ControlPlaneException">The control plane does not answer.</exception>
    public async ValueTask<UserSnapshot> ReadAsync(CancellationToken cancellation)
    {
        var asked = time.GetTimestamp();
        var snapshot = Take(await control.ReadAsync(UserDirectory.Key, cancellation));
        Volatile.Write(ref _confirmedAt, asked);
        return snapshot;
    }

    /// <summary>Returns the newest list, or the last known one if the control plane does not answer soon.</summary>
    /// <exception cref="ControlPlaneException">The control plane does not answer, and the last known list is too old.</exception>
    public async ValueTask<UserSnapshot> ReadOrRecallAsync(CancellationToken cancellation)
    {
        try
        {
            // If the timeout ends the wait, the read continues and ends by itself.
            return await ReadAsync(cancellation).AsTask().WaitAsync(LookTimeout, time, cancellation);
        }
        catch (Exception error) when (error is ControlPlaneException or TimeoutException)
        {
            var known = _newest;
            if (known.Version > 0 && time.GetElapsedTime(Volatile.Read(ref _confirmedAt)) < KnownMax) return known;
            throw error as ControlPlaneException ?? new ControlPlaneException("The list of users is not available.", error);
        }
    }

    /// <summary>Reads and publishes a list from the control plane.</summary>
    /// <exception cref="ControlPlaneException">The value is not a list of users. The last known list stays.</exception>
    public UserSnapshot Take(ControlValue? value)
    {
        if (value is null) return new UserSnapshot(0, []);

        var known = _newest;
        if (value.Version == known.Version) return known;

        var snapshot = Read(value);
        Publish(snapshot);
        return snapshot;
    }

    /// <summary>
    /// Replaces the known list by a newer one. An older list is ignored, because two readers may finish in the wrong order.
    /// </summary>
    public void Publish(UserSnapshot snapshot)
    {
        lock (_gate)
        {
            if (snapshot.Version <= _newest.Version) return;

            _newest = snapshot;
        }

        Replaced();
    }

    private static UserSnapshot Read(ControlValue value)
    {
        try
        {
            var list = UserList.Parse(value.Json);

            // Of several users with one name the first counts. If one of them is disabled, nobody may log on by that name.
            var users = list.Users.GroupBy(user => user.Name, UserName.Comparer)
                .Select(same => same.First() with { Disabled = same.Any(user => user.Disabled) });
            return new UserSnapshot(value.Version, users.ToDictionary(user => user.Name, UserName.Comparer))
            {
                Repeated = list.RepeatedNames(),
            };
        }
        catch (JsonException error)
        {
            throw new ControlPlaneException(
                $"The list of users cannot be read: {JsonMistake.Describe(error, UserJson.Default.UserList)}", error);
        }
    }
}
