namespace Gateway.Lab;

/// <summary>Samba's smbclient in the network of a lab, one command line a call; it keeps its caches in a directory of its own.</summary>
internal sealed class Smbclient
{
    private readonly LabNetwork _network;
    private readonly string _home;
    private readonly string _configuration;

    public Smbclient(LabNetwork network, LabDirectory directory)
    {
        _network = network;
        _home = directory["smbclient.home"];
        _configuration = Path.Combine(_home, ".smb/smb.conf");
        Files = directory["smbclient"];
        Directory.CreateDirectory(Files);
        var state = Directory.CreateDirectory(Path.GetDirectoryName(_configuration)!).FullName;
        string[] kinds = ["lock", "state", "cache", "private", "pid"];
        File.WriteAllText(
            _configuration,
            "[global]\nclient min protocol = SMB2_02\n" + string.Concat(kinds.Select(kind => $"{kind} directory = {state}\n")));
    }

    /// <summary>The smb.conf, for other programs of Samba.</summary>
    public string Configuration => _configuration;

    /// <summary>The directory it puts from and gets to.</summary>
    public string Files { get; }

    /// <summary>Where a file of that name is on the client's side.</summary>
    public string this[string name] => Path.Combine(Files, name);

    /// <summary>Does <paramref name="commands"/>, which semicolons divide, on a share; a failed one of them is told by the output only.</summary>
    public (int Code, string Output) Do(SmbUser user, string commands, string share = "files", params ReadOnlySpan<string> options) =>
        Run([$"//{LabNetwork.HostAddress}/{share}", "-A", user.CredentialsFile, .. options, "-c", $"lcd {Files}; {commands}"]);

    /// <summary>Any other command line.</summary>
    public (int Code, string Output) Run(params ReadOnlySpan<string> arguments) => RunTool("smbclient", arguments);

    /// <summary>
    /// Gets a file of the share "files" by smbget, which works through libsmbclient as the file managers of desktops do.
    /// </summary>
    public (int Code, string Output) Get(SmbUser user, string path, string name) => HostCommand.Try(
        "ip",
        [
            .. _network.Prefix.Skip(1), "env", $"HOME={_home}", "smbget", "--nonprompt", "--quiet", "-U", $"{user.Name}%{user.Password}",
            "-o", this[name], $"smb://{LabNetwork.HostAddress}/files/{path}",
        ]);

    /// <summary>The access control list of a file, people and rights as numbers.</summary>
    public string ShowAccess(SmbUser user, string file) => Access(user, file, []);

    /// <summary>Adds an entry, written as <see cref="ShowAccess"/> shows it.</summary>
    public string AddAccess(SmbUser user, string file, string entry) => Access(user, file, ["-a", "ACL:" + entry]);

    /// <summary>Runs smbcacls, which then shows and takes names.</summary>
    public (int Code, string Output) AccessByNames(SmbUser user, string file, params ReadOnlySpan<string> options) =>
        RunTool("smbcacls", [$"//{LabNetwork.HostAddress}/files", file, "-A", user.CredentialsFile, .. options]);

    /// <summary>Runs commands of rpcclient; anonymously without a user.</summary>
    public (int Code, string Output) Call(SmbUser? user, string commands) =>
        RunTool("rpcclient", [LabNetwork.HostAddress, .. user is null ? new[] { "-N", "-U%" } : ["-A", user.CredentialsFile], "-c", commands]);

    /// <summary>The options that leave one dialect to choose, as <c>SMB3_11</c>.</summary>
    public static string[] Only(string dialect) =>
        [$"--option=client min protocol={dialect}", $"--option=client max protocol={dialect}"];

    private string Access(SmbUser user, string file, ReadOnlySpan<string> options)
    {
        var (code, output) = RunTool(
            "smbcacls", [$"//{LabNetwork.HostAddress}/files", file, "-A", user.CredentialsFile, "--numeric", .. options]);
        return code == 0 ? output : throw new InvalidOperationException($"smbcacls: exit {code}: {output}");
    }

    private (int Code, string Output) RunTool(string program, params ReadOnlySpan<string> arguments) =>
        HostCommand.Try("ip", [.. _network.Prefix.Skip(1), program, "-s", _configuration, .. arguments]);
}
