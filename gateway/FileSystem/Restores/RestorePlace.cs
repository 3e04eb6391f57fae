using System.Text;

namespace Gateway.FileSystem.Restores;

/// <summary>A name in a directory that is restored.</summary>
internal sealed class RestorePlace
{
    private readonly RestorePlace? _above;
    private readonly string? _path;

    /// <summary>The top of the restore.</summary>
    public RestorePlace(RestoreJob job) => (Directory, Name, _path) = (new RestoredInode(job.Directory), job.Name, job.Path);

    public RestorePlace(RestorePlace above, RestoredInode directory, byte[] name) => (_above, Directory, Name) = (above, directory, name);

    public RestoredInode Directory { get; }

    public byte[] Name { get; }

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
