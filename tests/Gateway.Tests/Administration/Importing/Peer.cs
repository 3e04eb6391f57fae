using System.Diagnostics;

namespace Gateway.Tests.Administration.Importing;

/// <summary>Runs a program of another server, which knows best what its configuration means.</summary>
internal static class Peer
{
    /// <returns>Its standard output.</returns>
    public static async Task<string> RunAsync(string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        Assert.That(await output, Is.Not.Empty, await errors);
        return await output;
    }
}
