using System.Security.Cryptography;
using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Gateway.Replication.Links;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>The key <c>invitations</c> of the control plane: which tokens admit machines.</summary>
/// <remarks>Any thread. Refusals are <see cref="OperationException"/>s.</remarks>
internal sealed class Invitations(IControlPlane control, ClusterSecret secret, TimeProvider time)
{
    public const int OpenMax = 16;

    public static readonly TimeSpan Life = TimeSpan.FromHours(1);

    private const string Renew = "run nasgate invite again on a machine of the cluster";

    /// <summary>Old invitations are kept for a while, so that a refusal can say why.</summary>
    private const int KeptMax = 4 * OpenMax;

    private readonly StoredRecord<InvitationsRecord> _stored = new(control, ControlKeys.Invitations, JoinJson.Default.InvitationsRecord);

    public async Task<IReadOnlyList<InvitationRecord>> ListOpenAsync(CancellationToken cancellation) =>
        [.. All(await _stored.FindAsync(cancellation)).Where(IsOpen)];

    public async Task<InvitationRecord> AddAsync(JoinToken token, int machines, CancellationToken cancellation)
    {
        var added = new InvitationRecord(IdOf(token.Secret), time.GetUtcNow() + Life, machines, []);
        await _stored.ChangeAsync(
            known => All(known).Count(IsOpen) >= OpenMax
                ? throw new OperationException(
                    ErrorCode.LimitExceeded, $"{OpenMax} invitations are open", "cancel them with nasgate invite --cancel")
                : new InvitationsRecord([.. All(known).OrderBy(IsOpen).TakeLast(KeptMax - 1), added]),
            cancellation);
        return added;
    }

    public Task CancelAsync(CancellationToken cancellation) => _stored.ChangeAsync(_ => null, cancellation);

    /// <summary>Refuses unless the token would admit the machine with this key. Changes nothing.</summary>
    public async Task RequireAsync(ReadOnlyMemory<byte> tokenSecret, string key, CancellationToken cancellation) =>
        Require(await _stored.FindAsync(cancellation), tokenSecret, key);

    /// <summary>Counts the machine against the token. A machine that repeats its request is counted once.</summary>
    public Task UseAsync(ReadOnlyMemory<byte> tokenSecret, string key, CancellationToken cancellation) => _stored.ChangeAsync(
        known =>
        {
            var used = Require(known, tokenSecret, key);
            return used.Keys.Contains(key)
                ? known
                : new InvitationsRecord([.. All(known).Select(one => one == used ? one with { Keys = [.. one.Keys, key] } : one)]);
        },
        cancellation);

    private static IReadOnlyList<InvitationRecord> All(InvitationsRecord? record) => record?.Invitations ?? [];

    private static OperationException Refusal(string cause) => new(ErrorCode.Unauthenticated, $"{cause}: {Renew}");

    private InvitationRecord Require(InvitationsRecord? known, ReadOnlyMemory<byte> tokenSecret, string key)
    {
        var id = IdOf(tokenSecret);
        var found = All(known).FirstOrDefault(one => CryptographicOperations.FixedTimeEquals(one.Id.Span, id))
            ?? throw Refusal("the token was cancelled, or has expired");
        if (found.Expires <= time.GetUtcNow()) throw Refusal($"the token expired at {found.Expires:u}");

        return found.Keys.Count < found.Machines || found.Keys.Contains(key)
            ? found
            : throw Refusal($"the token is used up; it was for {found.Machines} {(found.Machines == 1 ? "machine" : "machines")}");
    }

    private bool IsOpen(InvitationRecord invitation) =>
        invitation.Expires > time.GetUtcNow() && invitation.Keys.Count < invitation.Machines;

    private byte[] IdOf(ReadOnlyMemory<byte> tokenSecret) => HMACSHA256.HashData(secret.DeriveKey("nasgate invitations"), tokenSecret.Span);
}
