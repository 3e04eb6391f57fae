using Gateway.FileSystem.Trees;
using Gateway.Smb.Trees;
using Gateway.Telemetry.Metrics;

namespace Gateway.Smb;

// The effect on clients when a volume is acquired or released, or the shares change.
internal sealed partial class SmbServer
{
    private static readonly TimeSpan SaveTimeout = TimeSpan.FromSeconds(1);

    private volatile bool _offersPersistent = options.OffersPersistent;

    /// <summary>Clients that connect from now on may ask for persistent handles: there is a share that has them.</summary>
    public bool OffersPersistent
    {
        get => _offersPersistent;
        set => _offersPersistent = value;
    }

    /// <summary>
    /// Replaces the shares of the volumes that are served here. The trees of ended shares are disconnected, and their opens are closed,
    /// persistent or not (MS-SMB2 3.3.4.15). Sessions remain.
    /// </summary>
    /// <param name="shares">The complete new list.</param>
    /// <param name="ended">
    /// The names of removed shares, and of those that were changed under their clients. Case-insensitive.
    /// </param>
    public async ValueTask ReplaceSharesAsync(IReadOnlyList<Share> shares, IReadOnlySet<string> ended)
    {
        Shares.Replace(shares);
        if (ended.Count == 0) return;

        foreach (var tree in Sessions.All.SelectMany(session => session.Trees.Of(ended)).ToList())
        {
            if (!tree.Session.Trees.TryRemove(tree)) continue;

            tree.Disconnect();
            await CloseAsync(tree.Share.Name, () => Opens.EndAsync(tree));
        }

        await CloseAsync(string.Join(", ", ended), () => Opens.EndAwayAsync(ended));
    }

    /// <summary>
    /// Starts serving a volume through these shares. Its opens from earlier epochs are restored before any client can reconnect. Those of
    /// a share that was removed, and persistent ones of a share that is no longer continuous, expire with their timeout.
    /// </summary>
    public void OpenVolume(FileTree volume, IReadOnlyList<Share> shares)
    {
        foreach (var open in volume.Opens.Absent)
        {
            var grant = open.SavedGrant ?? open.Persistence!.Grant;
            var share = shares.FirstOrDefault(share => share.Name.Equals(grant.Share, StringComparison.OrdinalIgnoreCase));
            if (share is not null && (share.IsContinuous || grant.IsSaved)) Opens.Adopt(open, grant, share);
        }

        Shares.Add(shares);
    }

    /// <summary>
    /// Stops serving the volume: its shares are removed, the sessions that use it end with their connections, and its opens without rows
    /// are closed. Clients reconnect to the next owner.
    /// </summary>
    public async ValueTask EndVolumeAsync(FileTree volume)
    {
        Shares.Remove(volume);
        var sessions = Sessions.All.Where(session => session.Trees.HasAny(volume)).ToList();

        // Stop responding first, then close the opens, whatever the outcome of that, and however long it takes.
        foreach (var channel in sessions.SelectMany(session => session.Channels)) channel.Connection.Abort();
        foreach (var session in sessions) await EndSessionAsync(session, keepsDurable: true);

        if (volume.Opens.Saver.IsHandingOver) await SaveOpensAsync(volume);
        await Opens.EndAsync(volume);
    }

    private async Task SaveOpensAsync(FileTree volume)
    {
        try
        {
            await volume.Opens.Saver.SaveAllAsync().WaitAsync(SaveTimeout, Time);
        }
        catch (TimeoutException)
        {
            // The opens that were not saved are closed, and their clients open the files again.
        }
    }

    // No requests are admitted by now. Opens that fail to close here are closed with their volume.
    private async ValueTask CloseAsync(string shares, Func<ValueTask> close)
    {
        try
        {
            await close();
        }
        catch (Exception error)
        {
            Logger.ShareEndFailed(error, shares);
        }
    }
}
