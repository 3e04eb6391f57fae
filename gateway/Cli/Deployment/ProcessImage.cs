using System.Runtime.InteropServices;

namespace Gateway.Cli.Deployment;

/// <summary>Runs this program again in the same process, so that its earlier arguments are no longer visible to other users.</summary>
internal static partial class ProcessImage
{
    /// <summary>Returns only if it fails.</summary>
    public static StartException Replace(IEnumerable<string> arguments)
    {
        var program = Environment.ProcessPath!;
        var assembly = Environment.GetCommandLineArgs()[0];
        string[] start = Path.GetFileNameWithoutExtension(program) == "dotnet" ? [program, assembly] : [program];
        Console.Out.Flush();

        // Not freed: the process is replaced or ends. The generated marshaller of string arrays fails when overflows are checked.
        _ = Execute(program, [.. start.Concat(arguments).Select(Marshal.StringToCoTaskMemUTF8), 0]);
        return new StartException($"cannot start {program}: {Marshal.GetLastPInvokeErrorMessage()}; run nasgate up");
    }

    [LibraryImport("libc", EntryPoint = "execv", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Execute(string path, nint[] arguments);
}
