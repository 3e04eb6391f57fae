using Gateway.Administration.Operations.Volumes;
using Gateway.Cluster.Reports;

namespace Gateway.Administration.Api.Unversioned;

/// <summary>Translates the requests of <c>/api/nodes</c> into operations. Any thread.</summary>
internal sealed class SealedNodeRequests(NodeOperations nodes, AdminSeal seal, TimeProvider time)
{
    private readonly SealedRequests<NodeChangeRequest, NodeChangeAnswer> _requests = new(
        seal, NodeChangeRequest.Context, time, NodeChangeJson.Default.NodeChangeRequest, NodeChangeJson.Default.NodeChangeAnswer);

    /// <summary>Returns the sealed answer, or null if the request must not be answered.</summary>
    public Task<byte[]?> AnswerAsync(byte[] message, CancellationToken cancellation) =>
        _requests.AnswerAsync(message, request => RunAsync(request, cancellation), problem => new NodeChangeAnswer(problem));

    private async Task<NodeChangeAnswer> RunAsync(NodeChangeRequest request, CancellationToken cancellation)
    {
        var change = new MemberChange(
            request.Joins, request.Address, request.Witness, request.Leaves, request.Cancels, request.BytesPerSecond);
        await nodes.ChangeAsync(request.Volume, change, cancellation);
        return new NodeChangeAnswer(null);
    }
}
