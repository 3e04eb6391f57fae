using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Security;
using Gateway.Smb.Trees;

namespace Gateway.Smb.Opens;

// Disconnecting and reconnecting a durable open.
internal sealed partial class SmbOpen
{
    private ITimer? _timer;

    /// <summary>Times the wait of an open from an earlier epoch, until its client has reconnected it.</summary>
    private OpenPersistence? _restored;

    /// <summary>Null unless the open is durable.</summary>
    public DurableGrant? Durable { get; internal set; }

    /// <summary>The application that created the open, whatever client it runs on (MS-SMB2 3.3.5.9.13).</summary>
    public Guid? AppInstanceId { get; internal set; }

    /// <summary>Null when the application has named none.</summary>
    public UInt128? AppInstanceVersion { get; internal set; }

    /// <summary>
    /// The lease of a persistent or restored open at the moment of reconnection. Later breaks are sent after the response, because
    /// clients do not understand a response that already reflects them.
    /// </summary>
    public LeaseView? LeaseAtReconnect { get; private set; }

    /// <summary>The client was told that it outlives the gateway.</summary>
    public bool IsPersistent => Durable is { IsPersistent: true };

    /// <summary>
    /// From now on the open waits this long for its client, whatever it caches (MS-SMB2 3.3.5.15.9). A persistent open stays as it is,
    /// because it does so already.
    /// </summary>
    internal void MakeResilient(TimeSpan timeout, Sid owner)
    {
        lock (_sync)
        {
            if (_state != State.Connected || IsPersistent || File is not { } file)
                return;
            Durable = new DurableGrant(Durable?.Version ?? 1, timeout, Durable?.CreateGuid ?? Guid.Empty, owner);
            file.Caching.IsResilient = true;
        }
    }

    /// <summary>Called when the session or tree ends. True if the open now waits for its client, false if it must be closed.</summary>
    internal bool TryDetach(TimeProvider time)
    {
        lock (_sync)
        {
            if (_state != State.Connected || Durable is not { } durable || File is not { } file)
                return false;
            if (!durable.IsPersistent && !file.Caching.IsResilient && !MayStay(file))
                return false;

            _state = State.Away;
            _session = null;
            if (durable.IsPersistent)
            {
                // The file system enforces the timeout, as for opens that outlive the server.
                file.Persistence?.Suspend();
                return true;
            }

            _timer = time.CreateTimer(
                static open => _ = ((SmbOpen)open!).ExpireAsync(), this, durable.Timeout, Timeout.InfiniteTimeSpan);
            return true;
        }
    }

    /// <summary>Reconnects the open; false if another request got there first.</summary>
    internal bool TryReattach(TreeConnect tree)
    {
        lock (_sync)
        {
            if (_state != State.Away || !MayUse(tree))
                return false;
            _tree = tree;
            _session = tree.Session;
            _state = State.Connected;
            Channels.Restart();
            if (TryResume(tree))
            {
                _timer?.Dispose();
                (_timer, _restored) = (null, null);
                return true;
            }

            _state = State.Away;
            _session = null;
            return false;
        }
    }

    /// <summary>Forgets a persistent or saved open, which remains for the volume's next owner.</summary>
    internal void Abandon()
    {
        if (TryEnd())
            Leave();
    }

    /// <summary>
    /// An open that deletes its file on close does not stay, because the file would appear to still exist, unless the server has ended
    /// the connection to hand the volume over. Nor does one with a break in progress, which a disconnected client cannot acknowledge.
    /// </summary>
    private static bool MayStay(Open file) =>
        (file.Table.Saver.IsHandingOver || !(file.Deletion.OnClose || file.Deletion.IsPending))
            && file.Caching is { IsBreaking: false, CachesHandle: true };

    // A share that was changed while no gateway ran has not closed its opens.
    private bool MayUse(TreeConnect tree) =>
        _restored is null || (File!.Root == tree.Root && (!Share.IsReadOnly || (File.Access & OpenRights.Writes) == 0));

    private bool TryResume(TreeConnect tree)
    {
        LeaseAtReconnect = null;
        if ((IsPersistent ? File!.Persistence : _restored) is not { } waiting)
            return File!.MayReconnect();

        // Requests that waited for its lease now break it. The break is sent after the response.
        _breaks.Hold();
        var isResumed = waiting.TryResume(this, tree.Token, out var lease);
        LeaseAtReconnect = lease;
        return isResumed;
    }

    private async Task ExpireAsync()
    {
        if (TryEnd(only: State.Away))
            await TearDownAsync();
    }
}
