using System.CommandLine;
using Gateway.Settings;

namespace Gateway.Cli;

/// <summary>A command that starts a process which runs until it is stopped.</summary>
/// <remarks>If it cannot start, its user must fix the cause, as with a wrong value. So the exit code is the same.</remarks>
internal sealed class StartingCommand(string name, string description) : Command(name, description)
{
    /// <summary>One file may serve several commands, so these keys are no error. But a reader of the file would rely on them.</summary>
    /// <param name="lists">The keys that the command reads although it has no option for them.</param>
    public void WarnOfUnusedKeys(SettingSources sources, params string[] lists)
    {
        foreach (var key in sources.FindUnused(Options.Select(option => option.Name.TrimStart('-')).Concat(lists)))
            Console.Error.WriteLine($"nasgate: warning: {Name} ignores \"{key}\" in the configuration file");
    }
}
