using Gateway.Administration.Api.Transport;
using Gateway.Administration.Operations.Sharing;
using Gateway.Hosting.Serving;
using Gateway.Settings;

namespace Gateway.Administration.Api.Resources;

/// <summary>What a gateway knows of a directory of a volume that it serves.</summary>
/// <param name="Problem">Why the directory cannot be shared or exported. Null if it can.</param>
internal sealed record FolderCheck(string? Problem);

/// <summary>Finds out whether a directory can be shared or exported, whichever gateway serves its volume.</summary>
internal static class SharingFolders
{
    /// <summary>Checks the directory that the query names.</summary>
    public static Task<Gathered<FolderCheck>> CheckAsync(ApiCall call)
    {
        var volume = call["volume"].Length == 0 ? GatewayOptions.FirstVolume : call["volume"];
        if (call["kind"] is not (ServedFolder.Share or ServedFolder.Export))
            throw ApiException.Invalid($"the kind must be {ServedFolder.Share} or {ServedFolder.Export}");
        return call.Gateway.Volumes.Find(volume) is null
            ? throw ApiException.MissingVolume(volume)
            : GatherAsync(call, new ServedFolder(call["kind"], "", volume, call["path"]));
    }

    /// <summary>Has one item, or none while no gateway serves the volume.</summary>
    private static async Task<Gathered<FolderCheck>> GatherAsync(ApiCall call, ServedFolder folder)
    {
        if (call.Gateway.Server.Find(folder.Volume) is { } tree)
            return new([new FolderCheck(await folder.FindProblemAsync(tree, call.Aborted))], []);

        var (volume, directory) = (Uri.EscapeDataString(folder.Volume), Uri.EscapeDataString(folder.Directory));
        return await call.Api.Peers.GatherAsync<FolderCheck>(call, $"folder-check?kind={folder.Kind}&volume={volume}&path={directory}", []);
    }

    /// <summary>Adds a warning if clients cannot use the directory. That is no error, because it may be created next.</summary>
    public static async Task<SharingChange<T>> WarnAsync<T>(ApiCall call, SharingChange<T> change, ServedFolder folder)
    {
        if (folder.Directory.Length == 0) return change;

        var place = $"the directory /{folder.Directory} of the volume {folder.Volume}";
        var warning = (await GatherAsync(call, folder)).Items switch
        {
            [] => $"{place} was not checked, because no gateway serves the volume now",
            [{ Problem: { } problem }, ..] => $"{place} {problem}; clients are refused until that is fixed",
            _ => null,
        };
        return warning is null ? change : change with { Warnings = [warning, .. change.Warnings] };
    }
}
