using Gateway.Cli.Printing;
using Gateway.Cluster.Recovery;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>Shows the plan of <c>recover</c>, asks before what cannot be undone, and reports the result.</summary>
internal sealed class RecoveryDialog(TextReader input, bool isJson, bool isDryRun, bool isConfirmed)
{
    private const string NewSecretAnswer = "new secret";

    private TextWriter Questions => isJson ? Console.Error : Console.Out;

    /// <summary>A recovery into the wrong directory looks like a success, and the service then starts without it.</summary>
    public void Begin(string data)
    {
        if (!isJson) Console.Out.WriteLine(PlainText.Of($"Data directory: {data}"));
    }

    /// <summary>True if the plan is to be carried out.</summary>
    /// <exception cref="SettingException">An answer is wrong.</exception>
    public bool Confirm(RecoveryReport plan)
    {
        var forced = plan.Volumes.Where(volume => volume.Action == RecoveryAction.Force).ToList();
        var applies = plan.Changes && !isDryRun;
        if (!isJson || applies && !isConfirmed && (forced.Count > 0 || plan.NewSecret || plan.Abandoned.Count > 0))
        {
            foreach (var line in RecoveryText.Plan(plan)) Questions.WriteLine(PlainText.Of(line));
        }

        if (!applies) return false;

        foreach (var volume in forced) Require($"Volume {volume.Name} gives up its other nodes permanently. Type its name", volume.Name);
        foreach (var machine in plan.Abandoned) Require($"Machine {machine} can never return. Type its name", machine);
        if (plan.NewSecret) Require($"All passwords and tokens stop working. Type \"{NewSecretAnswer}\"", NewSecretAnswer);
        return true;
    }

    public void Finish(RecoveryReport report) =>
        Output.Write(isJson, report with { DryRun = isDryRun }, RecoveryText.Result(report, isDryRun));

    /// <inheritdoc cref="Confirm"/>
    public bool ConfirmNode(string data, string secretFile)
    {
        if (!isDryRun) Require($"This assigns {data} to the secret in {secretFile}. Type \"{NewSecretAnswer}\"", NewSecretAnswer);
        return !isDryRun;
    }

    public void FinishNode(bool changes, string secretFile) => Output.Write(
        isJson, new RecoveryReport { Changes = changes, NewSecret = changes, DryRun = isDryRun },
        !changes ? $"The node already belongs to the secret in {secretFile}. Nothing was changed."
        : isDryRun ? $"The node would be assigned to the secret in {secretFile}. Nothing was changed, because of --dry-run."
        : $"The node now belongs to the secret in {secretFile}. Use a copy of that file on the other nodes and on the gateways.");

    private void Require(string question, string answer)
    {
        if (isConfirmed) return;

        Questions.Write($"{question} to confirm: ");
        if (input.ReadLine()?.Trim() != answer) throw new SettingException("the answer does not match: nothing was changed");
    }
}
