namespace Gateway.Cluster.Machines.Joining;

/// <summary>The machine on which <c>invite</c> runs: a member, or an <c>up</c> that is to become the first one.</summary>
internal interface IInvitingMachine
{
    /// <summary>Null until the process runs as a member.</summary>
    MachineRecord? Member { get; }

    /// <summary>The nodes that the process has started.</summary>
    IReadOnlyList<MachineNode> Nodes { get; }

    /// <summary>Does everything for a new cluster that can be done while volumes are served. A member has nothing to do.</summary>
    /// <param name="describe">Called only if the cluster does not exist yet.</param>
    /// <returns>This machine, and the certificate of the authority in PEM.</returns>
    /// <exception cref="OperationException">The cluster cannot be created. Nothing has changed.</exception>
    Task<(MachineRecord Machine, string Authority)> PrepareAsync(Func<Task<FirstMachine>> describe, CancellationToken cancellation);

    /// <summary>Lets a prepared process restart as a member. Call it when the reply has been sent.</summary>
    void Complete();
}

/// <param name="Settings">See <see cref="MachineIdentity.Settings"/>.</param>
internal sealed record FirstMachine(MachinePlace Place, IReadOnlyDictionary<string, string> Settings);

/// <summary>A machine whose cluster exists.</summary>
internal sealed class InvitingMember(MachineRecord own, string authority) : IInvitingMachine
{
    public MachineRecord? Member => own;

    public IReadOnlyList<MachineNode> Nodes => own.Nodes;

    public Task<(MachineRecord Machine, string Authority)> PrepareAsync(
        Func<Task<FirstMachine>> describe, CancellationToken cancellation) => Task.FromResult((own, authority));

    public void Complete()
    {
        // It is a member already.
    }
}
