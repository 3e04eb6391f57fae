using System.Text;

namespace Gateway.FileSystem.Restores;

/// <summary>A name in a directory that is restored.</summary>
internal sealed class RestorePlace
{
    private readonly RestorePlace? _above;
    private readonly string? _path;

    /// <summary>The top of the restore.</summary>
    public RestorePlace(RestoreJob job) =>
        (Directory, Name, _path, Anchor) = (new RestoredInode(job.Directory), job.Name, job.Path, job.Directory);

    public RestorePlace(RestorePlace above, RestoredInode directory, byte[] name) =>
        (_above, Directory, Name, Anchor) = (above, directory, name, directory.IsNew ? above.Anchor : directory.Number);

    public RestoredInode Directory { get; }

    public byte[] Name { get; }

    /// <summary>The nearest directory above the name that the restore does not create; 0 for the root itself.</summary>
    public ulong Anchor { get; }

    public bool IsTop => _above is null;

    /// <summary>The path from the root of the volume. It is built only for the few names that are reported.</summary>
    public string Path
    {
        get
        {
            var names = new Stack<string>();
            var place = this;
            for (; place._above is not null; place = place._above) names.Push(Encoding.UTF8.GetString(place.Name));
            return names.Count == 0 ? place._path! : $"{place._path!.TrimEnd('/')}/{string.Join('/', names)}";
        }
    }
}
