using Gateway.Administration.Api.Resources;
using Gateway.Cluster.Records;

namespace Gateway.Kubernetes.Csi;

/// <summary>Lists and changes the machines that may mount claims. Each call may be repeated.</summary>
/// <remarks>Failures are those of <see cref="DriverClient"/>.</remarks>
internal sealed class MachinesClient(DriverClient api)
{
    /// <summary>A machine without addresses is one whose removal was interrupted: remove it again, or put it.</summary>
    public Task<List<ClaimMachine>> ListAsync(CancellationToken cancellation) =>
        api.AskAsync<List<ClaimMachine>>($"GET claim-machines", null, cancellation);

    public Task PutAsync(ClaimMachine machine, CancellationToken cancellation) =>
        api.SendAsync($"PUT claim-machines/{machine.Name}", new ClaimMachineSettings(machine.HostName, machine.Addresses), cancellation);

    /// <summary>Stops admitting the machine, and then releases its locks in all volumes. Succeeds for an unknown one.</summary>
    public Task RemoveAsync(string name, CancellationToken cancellation) =>
        api.SendAsync($"DELETE claim-machines/{name}", null, cancellation);
}
