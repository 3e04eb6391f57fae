using System.CommandLine;

namespace Gateway.Cli;

/// <summary>A command that starts a process which runs until it is stopped.</summary>
/// <remarks>If it cannot start, its user must fix the cause, as with a wrong value. So the exit code is the same.</remarks>
internal sealed class StartingCommand(string name, string description) : Command(name, description);
