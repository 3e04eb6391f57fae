using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Twins;

namespace Gateway.Cli.Checks;

/// <summary>Checks that a machine of a cluster still has the files by which the others know it.</summary>
internal static class MemberCheck
{
    public static IEnumerable<Finding> Run(MachineDirectory directory)
    {
        if (LostMachineFile.Describe(directory) is { } loss)
            yield return new Finding(Verdict.Problem, "machine", loss, LostMachineFile.Advice);
        else if (TwinMark.Describe(directory) is { } copy)
            yield return new Finding(Verdict.Problem, "machine", copy, TwinMark.Advice);
        else if (directory.ReadIdentity() is { Own.Witness: true })
            yield return new Finding(Verdict.Ok, "machine", "a witness; nasgate machine list on another machine shows its state");
    }
}
