using Microsoft.Extensions.Logging;

namespace Gateway.Hosting.Volumes;

/// <summary>
/// The directories with a gateway's rows of volumes. They are named by the volumes' ids, because a later volume may have the same
/// name.
/// </summary>
/// <remarks>The rows are a cache. Directories that cannot be moved or removed only take up space.</remarks>
internal sealed class RowDirectories(string root, ILogger logger)
{
    public string Of(Guid volume) => Path.Combine(root, volume.ToString("D"));

    /// <summary>The volumes with rows in this directory.</summary>
    public IEnumerable<Guid> Volumes()
    {
        foreach (var path in Directory.Exists(root) ? Directory.EnumerateDirectories(root) : [])
        {
            if (Guid.TryParseExact(Path.GetFileName(path), "D", out var volume)) yield return volume;
        }
    }

    /// <summary>Takes over the rows of earlier versions, which named the directories by the volumes' names.</summary>
    /// <param name="isReused">
    /// Whether the name belonged to a deleted volume before. If so, the rows may be from that one, and are deleted.
    /// </param>
    public void Adopt(string name, Guid volume, bool isReused)
    {
        var named = Path.Combine(root, name);
        if (!Directory.Exists(named)) return;
        if (isReused || Directory.Exists(Of(volume))) Delete(named);
        else Try(named, () => Directory.Move(named, Of(volume)));
    }

    public void Delete(Guid volume) => Delete(Of(volume));

    private void Delete(string path)
    {
        if (Directory.Exists(path)) Try(path, () => Directory.Delete(path, recursive: true));
    }

    private void Try(string path, Action change)
    {
        try
        {
            change();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Log.RowsLeft(logger, path, error.Message);
        }
    }
}
