using Gateway.Administration.Operations;
using Gateway.Administration.Operations.Volumes;
using Gateway.Cluster.Reports;

namespace Gateway.Administration.Api.Unversioned;

/// <summary>Connects the six routes that predate <c>/api/v1</c> to the operations. They are frozen: add nothing here.</summary>
internal sealed class UnversionedRoutes : AdminEndpoint.IAnswers
{
    private readonly GatewayOperations _operations;
    private readonly SealedUserRequests _users;
    private readonly SealedRequests<NodeChangeRequest, NodeChangeAnswer> _nodes;
    private readonly SealedVolumeRequests _volumes;

    public UnversionedRoutes(GatewayOperations operations)
    {
        var (seal, time) = (new AdminSeal(operations.Gateway.Secret), operations.Gateway.Time);
        _operations = operations;
        _users = new SealedUserRequests(operations.Users, seal, time);
        _nodes = new(
            seal, NodeChangeRequest.Context, time, NodeChangeJson.Default.NodeChangeRequest, NodeChangeJson.Default.NodeChangeAnswer);
        _volumes = new SealedVolumeRequests(operations, seal, time);
    }

    public StatusReport Status() => _operations.Status.Get();

    public Task<VerifyReport?> VerifyAsync(string? path, CancellationToken cancellation) => _operations.Verify.RunAsync(path, cancellation);

    public Task<HealReport?> HealAsync(string? path, bool now, CancellationToken cancellation) =>
        _operations.Heal.RunAsync(path, now, cancellation);

    public Task<byte[]?> ChangeUsersAsync(byte[] message, CancellationToken cancellation) => _users.AnswerAsync(message, cancellation);

    public Task<byte[]?> ChangeVolumesAsync(byte[] message, CancellationToken cancellation) => _volumes.AnswerAsync(message, cancellation);

    public Task<byte[]?> ChangeNodesAsync(byte[] message, CancellationToken cancellation) =>
        _nodes.AnswerAsync(message, request => RunAsync(request, cancellation), problem => new NodeChangeAnswer(problem));

    private async Task<NodeChangeAnswer> RunAsync(NodeChangeRequest request, CancellationToken cancellation)
    {
        var change = new MemberChange(
            request.Joins, request.Address, request.Witness, request.Leaves, request.Cancels, request.BytesPerSecond);
        await _operations.Nodes.ChangeAsync(request.Volume, change, cancellation);
        return new NodeChangeAnswer(null);
    }
}
