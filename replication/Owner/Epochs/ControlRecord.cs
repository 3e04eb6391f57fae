using System.Security.Cryptography;
using Gateway.Replication.Control;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Quorum;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Epochs;

/// <summary>
/// The control record of one volume, for use by its owner: creates the volume, claims epochs, and replaces members whose copies
/// were emptied. Every change is a compare-and-set against the version that this process saw last.
/// </summary>
/// <remarks>Any thread; one change at a time.</remarks>
internal sealed class ControlRecord(
    VolumeRecords records, ReplicationOptions options, TimeProvider time, ILogger logger)
        : IMemberReplacement, IDisposable
{
    private const int AttemptsMax = 10;

    private readonly SemaphoreSlim _gate = new(1);
    private VersionedRecord? _current;

    /// <summary>Called when the copy of a member was replaced by an empty one. Must not block.</summary>
    public Action<string>? Replaced { get; set; }

    public VolumeRecord Record => _current!.Record;

    private Guid? Known => _current?.Record.VolumeId ?? options.VolumeId;

    /// <summary>Reads the record. If there is none, creates the first one, whose members have no incarnations yet.</summary>
    /// <exception cref="VolumeLostException">The volume was deleted.</exception>
    public async Task LoadAsync(CancellationToken cancellation)
    {
        var found = await ReadAsync(cancellation);
        if (found is null && Known is not null) throw Gone();
        _current = found;
        if (_current is null)
        {
            var first = VolumeRecord.Of(
                new Guid(RandomNumberGenerator.GetBytes(16)), options.Nodes.Select(node => node.ToMember()),
                options.OwnerAddress, options.LeaseMilliseconds);
            _current = await records.CompareAndSetAsync(options.Volume, 0, first, cancellation)
                ?? await ReadAsync(cancellation);
        }
    }

    /// <summary>
    /// If the volume never had an owner: records the incarnations of all members, and then admits them as complete. From epoch
    /// 1 on, an empty node is one that has lost its data.
    /// </summary>
    /// <exception cref="VolumeLostException">
    /// This volume was not created explicitly, and the nodes have volumes of another control plane.
    /// </exception>
    public async Task AdmitFreshAsync(VolumePeers peers, CancellationToken cancellation)
    {
        if (Record.Epoch != 0) return;

        var fresh = new FirstMembers(time);
        var members = await Task.WhenAll(Record.Members.Select(async member => member with
        {
            Incarnation = await fresh.FindIncarnationAsync(Record, peers.Find(member.NodeId)!, cancellation),
        }));
        if (!Record.IsAskedFor) await new UnknownVolumes(records, time).RefuseAsync(options.Volume, peers, cancellation);
        if (!members.SequenceEqual(Record.Members)) await ChangeAsync(Record with { Members = members }, cancellation);
        await Task.WhenAll(peers.Voters.Select(peer => fresh.AdmitAsync(Record, peer, cancellation)));
        Log.VolumeCreated(logger, options.Volume);
    }

    /// <summary>
    /// Claims the epoch after the given one, on which the decision to take over was based. If the record has another epoch by
    /// now, another gateway owns the volume. An attempt that is not answered may have succeeded. So the record is read again,
    /// and the owner id in it shows the result.
    /// </summary>
    /// <exception cref="VolumeLostException">Another gateway claimed the epoch first.</exception>
    /// <exception cref="ControlPlaneException">The claim was refused, or the content of the record is unknown.</exception>
    public async Task ClaimNextEpochAsync(ulong epoch, CancellationToken cancellation)
    {
        var owner = NewOwnerId();
        ControlPlaneException? failure = null;
        for (var attempt = 0; ; attempt++)
        {
            // The members may have changed within the epoch. That is no reason to give up.
            _current = await ReadAsync(cancellation) ?? throw Gone();
            if (Record.Epoch == epoch + 1 && Record.OwnerId == owner) return;
            if (Record.Epoch != epoch) throw new VolumeLostException($"Another gateway took over volume {options.Volume} first.");
            if (attempt == AttemptsMax || failure is { IsRefusal: true }) throw failure ?? ChangesAllTheTime();
            try
            {
                if (await TryChangeAsync(OwnedFrom(epoch + 1, owner), cancellation)) return;
            }
            catch (ControlPlaneException error)
            {
                // The caller reports a refusal, and only once.
                if (!error.IsRefusal) Log.ControlFailed(logger, options.Volume, error.Message);
                failure = error;
            }
        }
    }

    /// <summary>Claims an epoch above all known ones. Keeps the members that the record has at that moment.</summary>
    public async Task ClaimEpochAboveAsync(ulong highestPromise, CancellationToken cancellation)
    {
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            if (await TryChangeAsync(OwnedFrom(Math.Max(Record.Epoch, highestPromise) + 1, NewOwnerId()), cancellation)) return;
            _current = await ReadAsync(cancellation) ?? throw Gone();
        }

        throw new VolumeLostException($"Other gateways keep taking over volume {options.Volume} first.");
    }

    /// <summary>
    /// Changes the record while this process owns the epoch. An attempt that is not answered may have succeeded. So the record
    /// is read again before the next decision.
    /// </summary>
    /// <param name="change">Returns the new record, or null to leave the present one as it is.</param>
    /// <returns>The present record; null when it belongs to another owner.</returns>
    /// <exception cref="ControlPlaneException">The content of the record is unknown.</exception>
    public async Task<VolumeRecord?> ChangeMembersAsync(
        Func<VolumeRecord, VolumeRecord?> change, CancellationToken cancellation)
    {
        await _gate.WaitAsync(cancellation);
        try
        {
            for (var attempt = 0; attempt < AttemptsMax; attempt++)
            {
                var mine = Record;
                var found = await ReadAsync(cancellation) ?? throw Gone();
                if (found.Record.Epoch != mine.Epoch || found.Record.OwnerId != mine.OwnerId) return null;
                if (found.Record.ConfigGeneration < mine.ConfigGeneration)
                    throw new ControlPlaneException($"The record of volume {options.Volume} has reverted to an older version.");

                _current = found;
                if (change(found.Record) is not { } next || await TryChangeAsync(next, cancellation)) return Record;
            }

            throw ChangesAllTheTime();
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>Raises <see cref="VolumeRecord.HashesAcceptedThrough"/> while this process owns the epoch.</summary>
    /// <exception cref="ControlPlaneException">The content of the record is unknown.</exception>
    public Task AcceptHashesAsync(ulong through, CancellationToken cancellation) => ChangeMembersAsync(
        record => record.HashesAcceptedThrough < through ? record with { HashesAcceptedThrough = through } : null, cancellation);

    /// <summary>True while the record has the epoch and the owner id of this process.</summary>
    public async Task<bool> IsStillOursAsync(CancellationToken cancellation)
    {
        var now = await ReadAsync(cancellation);
        return now is not null && now.Record.Epoch == Record.Epoch && now.Record.OwnerId == Record.OwnerId;
    }

    public async Task<VolumeRecord?> ReplaceAsync(string nodeId, ulong incarnation)
    {
        await _gate.WaitAsync();
        try
        {
            if (!await IsStillOursAsync(CancellationToken.None)) return null;
            if (!Record.AllMembers().Any(known => known.NodeId == nodeId && known.Incarnation == incarnation))
            {
                if (!await TryChangeAsync(Record.WithIncarnation(nodeId, incarnation), CancellationToken.None))
                    return null;

                Log.MemberReplaced(logger, nodeId, incarnation);
            }

            Replaced?.Invoke(nodeId);
            return Record;
        }
        catch (ControlPlaneException error)
        {
            // The nodes continue to refuse requests for this copy, so the core asks for the replacement again.
            Log.ControlFailed(logger, options.Volume, error.Message);
            return null;
        }
        finally
        {
            _gate.Release();
        }
    }

    public void Dispose() => _gate.Dispose();

    // Returns null also if there is another volume with this name, because then this one was deleted.
    private async ValueTask<VersionedRecord?> ReadAsync(CancellationToken cancellation)
    {
        var found = await records.ReadAsync(options.Volume, cancellation);
        return Known is { } known && found?.Record.VolumeId != known ? null : found;
    }

    private static ulong NewOwnerId() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))) | 1;

    private VolumeRecord OwnedFrom(ulong epoch, ulong owner) => Record with
    {
        Epoch = epoch,
        OwnerId = owner,
        OwnerAddress = options.OwnerAddress,
        LeaseMilliseconds = options.LeaseMilliseconds,
    };

    private async Task ChangeAsync(VolumeRecord next, CancellationToken cancellation)
    {
        if (!await TryChangeAsync(next, cancellation))
            throw new VolumeLostException($"The record of volume {options.Volume} was changed by another process.");
    }

    private async Task<bool> TryChangeAsync(VolumeRecord next, CancellationToken cancellation)
    {
        var written = await records.CompareAndSetAsync(options.Volume, _current!.Version, next, cancellation);
        if (written is null) return false;
        _current = written;
        return true;
    }

    private ControlPlaneException ChangesAllTheTime() => new($"The record of volume {options.Volume} keeps changing.");

    private VolumeLostException Gone() => new($"The record of volume {options.Volume} no longer exists.");
}
