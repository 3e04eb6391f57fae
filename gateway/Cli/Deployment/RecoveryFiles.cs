using System.CommandLine;
using System.Security.Cryptography;
using Gateway.Cli.Calls;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Records;
using Gateway.Replication.Links;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>Finds the data directory and the secret for <c>recover</c>.</summary>
internal sealed class RecoveryFiles(CommonSettings common)
{
    /// <exception cref="StartException">The machine is a witness, or root would create files that the gateway cannot read.</exception>
    public string FindData(ParseResult parse, SettingSources sources)
    {
        var data = Path.TrimEndingDirectorySeparator(Path.GetFullPath(common.Data.Read(parse, sources)));
        if (new MachineDirectory(data).ReadIdentity() is { Own.Witness: true })
            throw new StartException("this machine is a witness, which has no file content: run this on a machine that has");

        // Its user cannot create it, and one that root creates would get files that the service cannot read.
        if (common.ServiceFile is not null && !common.Data.IsGiven(parse, sources) && !Directory.Exists(data))
        {
            throw new StartException(
                $"{data} does not exist: create it with sudo install -d -m 700 -o {DebianPackage.User} {ShellWord.Quote(data)}");
        }

        var used = LostSecret.FindUpData(data) ?? data;
        return DirectoryOwner.FindOtherThanRoot(used) is { } owner
            ? throw new StartException($"{used} belongs to the user with uid {owner}: run this as that user, with sudo -u '#{owner}'")
            : data;
    }

    /// <summary>The file in which the gateway will look for its secret. It need not exist.</summary>
    public string FindSecretFile(ParseResult parse, SettingSources sources, string data)
    {
        var own = CommonSettings.OwnSecretFile(data);
        var isOwn = !common.SecretFile.IsSet(parse, sources) && (File.Exists(own) || LostSecret.FindOwnNodes(data).Any());
        return isOwn ? own : Path.GetFullPath(common.SecretFile.Read(parse, sources));
    }

    /// <summary>Reads the secret. For a new one that does not exist yet, returns one that is not stored.</summary>
    /// <exception cref="StartException">The file is missing or unreadable.</exception>
    public static ClusterSecret ReadSecret(string file, bool mayBeNew) =>
        Path.Exists(file) ? ClusterSecret.FromKey(SharedSecret.LoadOrCreate(file))
        : mayBeNew ? ClusterSecret.FromKey(RandomNumberGenerator.GetBytes(ClusterSecret.KeyBytesMin))
        : throw new StartException($"the secret file {file} is missing: {LostSecret.Advice}");
}
