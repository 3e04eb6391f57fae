using System.Globalization;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;

namespace Gateway.Lab.Scenarios.Load;

/// <summary>A directory of one scenario, with empty registers and logs that everybody may read and write.</summary>
internal sealed class ScenarioTree
{
    public const uint FileMode = 0x1B6;
    private const uint DirectoryMode = 0x1FF;

    private static readonly TimeSpan SpaceMax = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, Nfs3Handle> _handles = [];

    private ScenarioTree(string name, Nfs3Handle directory) => (Name, Directory) = (name, directory);

    /// <summary>Of the directory, in the root of the volume.</summary>
    public string Name { get; }

    public Nfs3Handle Directory { get; }

    public Nfs3Handle this[string file] => _handles[file];

    /// <param name="share">Mounted from the gateway that serves.</param>
    /// <param name="number">No two scenarios have the same.</param>
    public static async Task<ScenarioTree> MakeAsync(NfsShare share, int number)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"s{number}");
        var tree = new ScenarioTree(name, await MakeAsync($"MKDIR {name}", () => share.MkDir(share.Root, name, DirectoryMode)));
        foreach (var file in ScenarioFiles.Registers.Concat(Enumerable.Range(0, ScenarioLoad.Clients).Select(ScenarioFiles.LogOf)))
            tree._handles[file] = await MakeAsync($"CREATE {file}", () => share.Create(tree.Directory, file, FileMode));

        return tree;
    }

    // The scenario before may have filled the disks. The owner learns only from the nodes' next reports that they have room again.
    private static async Task<Nfs3Handle> MakeAsync(string what, Func<NewObjectRes> make)
    {
        var made = make();
        await Poll.UntilAsync(() => made.Status != Nfs3Status.NoSpace || (made = make()).Status != Nfs3Status.NoSpace, SpaceMax);
        return made.Status == Nfs3Status.Ok ? made.Handle!.Value : throw new IOException($"{what}: {made.Status}");
    }
}
