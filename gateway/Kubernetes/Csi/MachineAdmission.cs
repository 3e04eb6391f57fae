using Gateway.Cluster.Records;
using Gateway.Kubernetes.Services;
using k8s;
using k8s.Models;
using Microsoft.Extensions.Logging;

namespace Gateway.Kubernetes.Csi;

/// <summary>Keeps the machines that may mount claims equal to the Nodes of the Kubernetes cluster (ADR 47).</summary>
internal sealed class MachineAdmission : IAsyncDisposable
{
    /// <summary>An administrator's word that the machine is off. One that is only unreachable may still use its locks.</summary>
    private const string OutOfService = "node.kubernetes.io/out-of-service";

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private readonly MachinesClient _gateway;
    private readonly ILogger _logger;
    private readonly BackgroundLoop _loop;
    private readonly ObjectWatch<V1Node> _nodes;
    private readonly ObjectWatch<V1Lease> _leases;

    /// <param name="space">The namespace of the node plugins.</param>
    public MachineAdmission(IKubernetes api, string space, MachinesClient gateway, BackgroundLoops loops, ILogger logger)
    {
        (_gateway, _logger, _nodes, _leases) = (gateway, logger, new(loops, logger), new(loops, logger));
        _loop = new BackgroundLoop("update the machines that may mount claims", loops, logger)
        {
            IsExpected = KubernetesApi.IsFailure,
        };
        _nodes.Start(api, _loop.Wake);
        _leases.Start(api, space, MachineLease.Label, _loop.Wake);
        _loop.Start(UpdateAsync);
    }

    /// <summary>A Node without a Lease stays as it is, because its mounts outlive the plugin.</summary>
    public static (List<ClaimMachine> Put, List<string> Remove) Compare(
        IReadOnlyList<ClaimMachine> admitted, IEnumerable<V1Node> nodes, IEnumerable<V1Lease> leases)
    {
        var inService = nodes.Where(node => node.Spec?.Taints?.Any(taint => taint.Key == OutOfService) != true)
            .Select(node => node.Name()).ToHashSet();
        var known = admitted.ToDictionary(machine => machine.Name);
        var changed = leases.Where(lease => inService.Contains(lease.Name())).Select(MachineLease.Read).Where(machine =>
            !known.TryGetValue(machine.Name, out var old) || old.HostName != machine.HostName
            || !old.Addresses.ToHashSet().SetEquals(machine.Addresses));
        return ([.. changed], [.. known.Keys.Except(inService)]);
    }

    public async ValueTask DisposeAsync()
    {
        await _nodes.DisposeAsync();
        await _leases.DisposeAsync();
        await _loop.DisposeAsync();
    }

    private async Task<TimeSpan> UpdateAsync(CancellationToken stop)
    {
        var admitted = await _gateway.ListAsync(stop);
        if (_nodes.Known is not { } nodes || _leases.Known is not { } leases) return Period;

        var (put, remove) = Compare(admitted, nodes.Values, leases.Values);
        foreach (var machine in put) await AdmitAsync(machine, stop);
        foreach (var name in remove)
        {
            await _gateway.RemoveAsync(name, stop);
            Kubernetes.Services.Log.MachineRemoved(_logger, name);
        }

        return Period;
    }

    private async Task AdmitAsync(ClaimMachine machine, CancellationToken stop)
    {
        try
        {
            await _gateway.PutAsync(machine, stop);
            Kubernetes.Services.Log.MachineAdmitted(_logger, machine.Name, machine.Addresses);
        }
        catch (OperationException error) when (error.Code != ErrorCode.Unavailable)
        {
            // One that is refused must not hold up the others.
            LoopState.LogRetry(_logger, $"admit machine {machine.Name}", error.Message);
        }
    }
}
