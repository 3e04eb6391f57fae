using Gateway.Cluster.Records;
using Gateway.Settings;

namespace Gateway.Cli.Checks;

/// <summary>Checks that the data in the data directory still has its secret.</summary>
internal static class SecretCheck
{
    /// <param name="isNamed">Whether the secret file is set. Otherwise <c>up</c> and <c>serve</c> have different defaults.</param>
    public static IEnumerable<Finding> Run(ProcessOptions process, bool isNamed)
    {
        var (data, own) = (process.DataDirectory, CommonSettings.OwnSecretFile(process.DataDirectory));
        var isOwn = !isNamed && (File.Exists(own) || LostSecret.FindOwnNodes(data).Any());
        if (LostSecret.Describe(isOwn ? own : process.SecretFile, LostSecret.FindUpData(data)) is { } loss)
            yield return new Finding(Verdict.Problem, "secret", loss, LostSecret.Advice);
    }
}
