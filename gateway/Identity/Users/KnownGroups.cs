using Gateway.Replication.Control;

namespace Gateway.Identity.Users;

/// <summary>The groups of the known users.</summary>
/// <remarks>Any thread.</remarks>
internal sealed class KnownGroups(KnownUsers users)
{
    private volatile UserGroups _newest = UserGroups.None;

    /// <summary>Returns the same object, at no cost, while the users do not change.</summary>
    public UserGroups Newest
    {
        get
        {
            var known = users.Newest.Users;
            var newest = _newest;
            if (!newest.IsOf(known)) _newest = newest = new UserGroups(known);
            return newest;
        }
    }

    /// <summary>Reads the users if none are known yet, for a second at most, so that the first callers get their groups.</summary>
    public async ValueTask LearnAsync(CancellationToken cancellation)
    {
        if (users.Newest.Version > 0) return;

        try
        {
            await users.ReadOrRecallAsync(cancellation);
        }
        catch (ControlPlaneException)
        {
            // Until the control plane answers, callers have only the groups that they send. Later callers do not wait.
        }
    }
}
