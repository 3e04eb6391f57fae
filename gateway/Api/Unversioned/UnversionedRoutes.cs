using Gateway.Admin;
using Gateway.Operations;

namespace Gateway.Api.Unversioned;

/// <summary>Connects the six routes that predate <c>/api/v1</c> to the operations. They are frozen: add nothing here.</summary>
internal sealed class UnversionedRoutes(GatewayOperations operations, AdminSeal seal, TimeProvider time) : AdminEndpoint.IAnswers
{
    private readonly SealedUserRequests _users = new(operations.Users, seal, time);
    private readonly SealedNodeRequests _nodes = new(operations.Nodes, seal, time);
    private readonly SealedVolumeRequests _volumes = new(operations, seal, time);

    public StatusReport Status() => operations.Status.Get();

    public Task<VerifyReport?> VerifyAsync(string? path, CancellationToken cancellation) => operations.Verify.RunAsync(path, cancellation);

    public Task<HealReport?> HealAsync(string? path, bool now, CancellationToken cancellation) =>
        operations.Heal.RunAsync(path, now, cancellation);

    public Task<byte[]?> ChangeUsersAsync(byte[] message, CancellationToken cancellation) => _users.AnswerAsync(message, cancellation);

    public Task<byte[]?> ChangeNodesAsync(byte[] message, CancellationToken cancellation) => _nodes.AnswerAsync(message, cancellation);

    public Task<byte[]?> ChangeVolumesAsync(byte[] message, CancellationToken cancellation) => _volumes.AnswerAsync(message, cancellation);
}
