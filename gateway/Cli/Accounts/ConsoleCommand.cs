using System.CommandLine;
using Gateway.Administration.Api.Resources;
using Gateway.Cli.Calls;

namespace Gateway.Cli.Accounts;

/// <summary>The commands <c>console</c> and <c>certificate</c>.</summary>
internal static class ConsoleCommand
{
    public static Command Link(Verbs verbs) =>
        verbs.Make("console", "Print a link that opens the console without a password", [verbs.Json], RunAsync);

    public static Command Certificate(Verbs verbs)
    {
        var nfs = Verbs.Option<bool>("--nfs", "print the one for clients of NFS over TLS instead");
        return verbs.Make("certificate", "Print the certificate that makes browsers trust the console", [nfs, verbs.Json], async run =>
        {
            var certificate = await run.AskAsync<TrustedCertificate>($"GET {(run.Get(nfs) ? "nfs-certificate" : "certificate")}");
            run.Report(certificate, certificate.Pem.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        });
    }

    private static async Task RunAsync(Invocation run)
    {
        var link = await run.AskAsync<ConsoleLink>($"POST links");
        run.Report(link, link.Urls);
        Console.Error.WriteLine($"The link works once and expires in an hour. The gateway's key has the SHA-256 {link.Fingerprint}.");
        if (link.Urls is not [var local]) return;

        var port = new Uri(local).Port;
        Console.Error.WriteLine(
            $"To use it on another computer, first run there: ssh -L {port}:127.0.0.1:{port} {Environment.MachineName}");
    }
}
