using Gateway.Administration.Api.Resources;
using Gateway.Cli.Calls;
using Gateway.Nfs.Exports;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>The exports and shares of a volume. It gets none by default once those of other volumes were changed.</summary>
internal static class VolumeAccess
{
    public static async Task ListMountsAsync(Invocation run, string volume)
    {
        var mounts = await run.AskAsync<List<MountLine>>($"GET volumes/{volume}/mounts");
        if (mounts.Count > 0 || run.IsJson)
            run.Print(mounts, "system,protocol,command", mounts.Select(mount => (object?[])[mount.System, mount.Protocol, mount.Line]));
        if (run.IsJson) return;

        foreach (var (isServed, text) in await DescribeAsync(run, volume))
        {
            if (!isServed || mounts.Count == 0) Console.Error.WriteLine(PlainText.Of($"nasgate: {text}"));
        }
    }

    /// <summary>One line for NFS and one for SMB. A line that reports a lack has the command that remedies it.</summary>
    public static async Task<IReadOnlyList<(bool IsServed, string Text)>> DescribeAsync(Invocation run, string volume)
    {
        try
        {
            var exports = (await run.AskAsync<List<ExportOptions>>($"GET exports")).FindAll(export => export.Volume == volume);
            var shares = (await run.AskAsync<List<ShareOptions>>($"GET shares")).FindAll(share => share.Volume == volume);
            return [DescribeExports(run, volume, exports), DescribeShares(run, volume, shares)];
        }
        catch (Exception error) when (Failure.IsOfCall(error))
        {
            // The command itself has succeeded.
            return [(false, $"Failed to list the exports and shares of {volume}: {error.Message}")];
        }
    }

    private static (bool, string) DescribeExports(Invocation run, string volume, List<ExportOptions> exports)
    {
        if (exports.FindAll(export => export.Clients.Count > 0) is [_, ..] open)
            return (true, $"NFS exports: {string.Join(", ", open.Select(export => export.Path))}");

        var (lack, remedy) = exports is [{ Path: var path }, ..]
            ? ($"The export {path} has no clients. To allow some", $"export set {ShellWord.Quote(path)}")
            : ($"Volume {volume} has no NFS export. To add one", $"export add /{volume} --volume {volume}");
        return (false, $"{lack}: {run.FormatCommand($"{remedy} --client ADDRESS")}");
    }

    private static (bool, string) DescribeShares(Invocation run, string volume, List<ShareOptions> shares) => shares.Count > 0
        ? (true, $"SMB shares: {string.Join(", ", shares.Select(share => share.Name))}")
        : (false, $"Volume {volume} has no SMB share. To add one: {run.FormatCommand($"share add {volume} --volume {volume}")}");
}
