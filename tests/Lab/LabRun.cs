using System.Globalization;

namespace Gateway.Lab;

/// <summary>What this run of the lab makes on the machine carries its name, so that it can be cleaned up.</summary>
/// <remarks><c>./test</c> sets <c>LAB_RUN</c> and removes namespaces and directories of that name at the end.</remarks>
internal static class LabRun
{
    public const string NfsVersionVariable = "LAB_NFS_VERSION";

    private static int _last;

    public static string Name { get; } = Environment.GetEnvironmentVariable("LAB_RUN")
        ?? Environment.ProcessId.ToString(CultureInfo.InvariantCulture);

    /// <summary>The directory that holds <c>Gateway.sln</c>.</summary>
    public static string Repository { get; } = FindRepository();

    /// <summary>The program under test; <c>NASGATE_COMMAND</c> puts another in its place.</summary>
    public static string Program { get; } =
        Environment.GetEnvironmentVariable("NASGATE_COMMAND") ?? Path.Combine(Repository, "nasgate");

    /// <summary>The version with which guests mount, unless their test names one: 3, 4.1 or 4.2.</summary>
    public static string NfsVersion { get; } = Environment.GetEnvironmentVariable(NfsVersionVariable) ?? "3";

    public static bool UsesNfs4 => NfsVersion != "3";

    public static int NextNumber() => Interlocked.Increment(ref _last);

    private static string FindRepository()
    {
        for (var directory = AppContext.BaseDirectory;
            directory is not null;
            directory = Path.GetDirectoryName(directory))
        {
            if (File.Exists(Path.Combine(directory, "Gateway.sln")))
                return directory;
        }

        throw new InvalidOperationException("Gateway.sln is not above the tests.");
    }
}
