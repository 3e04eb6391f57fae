using System.Collections.ObjectModel;
using System.Net;
using Gateway.Cluster.Machines.Certificates;
using Gateway.Cluster.Machines.Etcd;
using Gateway.Cluster.Machines.Members;
using Gateway.Cluster.Reports;
using Gateway.Replication.Control;
using Gateway.Replication.Links;
using Gateway.Replication.Links.Tls;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>The cluster's side of <c>join</c>: checks a new machine, and admits it.</summary>
/// <remarks>Any thread. Refusals are <see cref="OperationException"/>s, whose message is shown on the new machine.</remarks>
/// <param name="own">This machine.</param>
/// <param name="secretKey">The content of the secret file.</param>
internal sealed class Admission(IControlPlane control, MachineIdentity own, byte[] secretKey, MachineAuthority authority, TimeProvider time)
{
    private readonly Invitations _invitations = new(control, ClusterSecret.FromKey(secretKey), time);
    private readonly MachineRecords _machines = new(control);
    private readonly CertificateRecords _certificates = new(control);

    /// <summary>Reads the version of the cluster's etcd.</summary>
    public required Func<CancellationToken, Task<Version?>> ReadEtcdVersionAsync { private get; init; }

    /// <summary>Gets the volumes as their owners see them.</summary>
    public required Func<CancellationToken, Task<IReadOnlyList<VolumeReport>>> ReadVolumesAsync { private get; init; }

    /// <summary>How long a takeover and its first count may take. With the other patience, less than a joining machine waits.</summary>
    public TimeSpan OwnerPatience { private get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>How long the presence of a dead machine may stay.</summary>
    public TimeSpan PresencePatience { private get; init; } = MachinePresence.ExpiryMax;

    public TimeProvider Time => time;

    public Readdressing Readdressing => new(control, authority, PresencePatience, time);

    public string AuthorityCertificate => authority.Record.Certificate;

    public async Task<bool> IsRevokedAsync(string key, CancellationToken cancellation) =>
        (await _certificates.Revoked.FindAsync(cancellation))?.Keys.Contains(key) == true;

    /// <summary>Makes every check of <see cref="AdmitAsync"/>, and tries the ports. Changes nothing.</summary>
    public async Task<JoinCheck> CheckAsync(JoinRequest request, IPAddress address, CancellationToken cancellation)
    {
        var key = KeyHash.Of(SigningRequests.KeyOf(request.SigningRequest.Span));
        var (others, _) = await RequireAcceptableAsync(request, key, address, cancellation);
        var machines = await new ReachCheck(control, own.Own, time).RunAsync(request, address, others, cancellation);
        return new JoinCheck(machines, own.Settings ?? ReadOnlyDictionary<string, string>.Empty);
    }

    /// <summary>
    /// Adds the machine in the state Joining, unless it is a <see cref="Reinstallation"/>. Each step can be repeated, so a machine that got
    /// no reply asks again.
    /// </summary>
    public async Task<JoinGrant> AdmitAsync(JoinRequest request, IPAddress address, CancellationToken cancellation)
    {
        var publicKey = SigningRequests.KeyOf(request.SigningRequest.Span);
        var key = KeyHash.Of(publicKey);
        var (others, former) = await RequireAcceptableAsync(request, key, address, cancellation);
        await _invitations.UseAsync(request.Secret, key, cancellation);
        if (former is not null) await new Reinstallation(control).ReplaceAsync(former, request, key, cancellation);
        await _machines.TryAddAsync(
            new MachineRecord
            {
                Name = request.Name,
                Address = address.ToString(),
                Port = request.Port,
                Nodes = [new MachineNode(await VolumeNodes.ChooseNameAsync(control, request.Name, others, cancellation), 0)],
                State = MachineState.Joining,
                Key = key,
                Witness = request.Witness,
                Location = request.Location,
                Joined = time.GetUtcNow(),
            },
            cancellation);

        // Another machine may have taken the name in the meantime.
        if (await _machines.FindAsync(request.Name, cancellation) is not { } record || record.Key != key)
            throw JoinRules.NameTaken(request.Name);

        var issued = await _certificates.Issued(key).ChangeAsync(
            earlier => authority.Issue(record with { Witness = request.Witness }, publicKey, earlier, time.GetUtcNow()), cancellation);
        var revoked = await _certificates.Revoked.ChangeAsync(list => list ?? authority.Revoke(null, [], time.GetUtcNow()), cancellation);
        var identity = own with { Own = record, Peers = others };
        return request.Witness
            ? new JoinGrant(identity, issued!, revoked!, null, null)
            : new JoinGrant(identity, issued!, revoked!, Convert.ToHexString(secretKey), authority.Record.SealedKey);
    }

    /// <returns>The other machines, and the dead one whose place the new one takes.</returns>
    private async Task<(IReadOnlyList<MachineRecord> Others, MachineRecord? Former)> RequireAcceptableAsync(
        JoinRequest request, string key, IPAddress address, CancellationToken cancellation)
    {
        var now = time.GetUtcNow();
        await _invitations.RequireAsync(request.Secret, key, cancellation);
        JoinRules.RequireCompatible(request, own.Name, now);
        if (request.Etcd is { } etcd && EtcdVersions.FindMismatch(etcd, await ReadEtcdVersionAsync(cancellation)) is { } mismatch)
            throw OperationException.Conflict(mismatch);
        if (await IsRevokedAsync(key, cancellation))
            throw OperationException.Conflict("this machine was removed from the cluster: delete its data directory, then join again");

        var all = await _machines.ListAsync(cancellation);
        var former = Reinstallation.FindFormer(request, key, address.ToString(), all);
        if (former is not null)
        {
            var isOnline = await MachinePresence.OutlastsAsync(control, former.Name, PresencePatience, time, cancellation);
            Reinstallation.RequireVacant(former, request, isOnline);
            await new Reinstallation(control).RequireDispensableAsync(
                former, request.AcceptsLoss, ReadVolumesAsync, OwnerPatience, time, cancellation);
        }

        return (JoinRules.RequirePlace(request, key, address, [.. all.Where(machine => machine != former)]), former);
    }
}
