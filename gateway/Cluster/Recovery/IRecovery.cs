using Gateway.Replication.Links;

namespace Gateway.Cluster.Recovery;

/// <summary>One run of <c>nasgate recover</c>: <see cref="PlanAsync"/> only reads, and <see cref="ApplyAsync"/> writes.</summary>
/// <remarks>The nodes of the data directory cannot start until this is disposed.</remarks>
internal interface IRecovery : IAsyncDisposable
{
    /// <summary>Null before <see cref="PlanAsync"/>. It may stay null if nothing is to be changed.</summary>
    RecoveryPlan? Plan { get; }

    /// <param name="secret">The cluster's secret. Any other will do in place of a new one that does not exist yet.</param>
    /// <exception cref="OperationException">Something is running, or the data belongs to another secret.</exception>
    Task<RecoveryReport> PlanAsync(RecoveryRequest request, ClusterSecret secret, CancellationToken cancellation);

    /// <summary>Carries out the plan.</summary>
    /// <param name="cluster">The id that follows from the secret, which exists by now.</param>
    /// <returns>Where the replaced things are kept; null if there were none.</returns>
    Task<string?> ApplyAsync(Guid cluster, CancellationToken cancellation);
}
