namespace Gateway.Lab;

/// <summary>The realm of <c>domain.sh</c>, on a machine of its own on the bridge of a network.</summary>
/// <remarks>
/// Programs that start in the network afterwards use its DNS and its krb5.conf. Machines that are plugged in afterwards get the DNS alone.
/// A guest gets <see cref="GuestVariables"/>, and sources <c>in-domain.sh</c>.
/// </remarks>
internal sealed class LabDomain : IDisposable
{
    public const string Address = "10.77.0.100";
    public const string Files = "files.corp.test";
    public const string Sid = "S-1-5-21-3950259450-3036483094-302444258";

    /// <summary>Of Administrator, ann and bob.</summary>
    public const string Password = "Lab-pass-1";

    /// <summary>For <c>ShellAsync</c>.</summary>
    public const string JoinLine = $"echo {Password} | nasgate domain join corp.test --name files --password-stdin";

    // The ids in Active Directory.
    public const uint DomainUsers = 758_200_513;
    public const uint Ann = 758_201_103;
    public const uint Bob = Ann + 1;
    public const uint Staff = Ann + 2;
    public const uint Payroll = Ann + 3;
    public const uint Workstation = Ann + 4;

    private readonly LabNetwork _machine = new();
    private readonly LabDirectory _directory = new();
    private readonly bool _isMit;
    private HostProcess? _server;

    private LabDomain(bool isMit) => _isMit = isMit;

    public IReadOnlyDictionary<string, string> GuestVariables => new Dictionary<string, string> { ["LAB_DOMAIN"] = _directory.Root };

    private string[] Script => [.. _machine.Prefix, "bash", Path.Combine(LabRun.Repository, "tests/Lab/domain.sh"), _directory.Root];

    /// <param name="network">Where the clients are.</param>
    /// <param name="files">The address of <see cref="Files"/>.</param>
    /// <param name="isMit">An MIT KDC instead of Active Directory.</param>
    public static async Task<LabDomain> CreateAsync(LabNetwork network, string files = LabNetwork.HostAddress, bool isMit = false)
    {
        var domain = new LabDomain(isMit);
        try
        {
            network.ReplaceInEtc("resolv.conf", $"nameserver {Address}\n");
            network.Plug(domain._machine, "dc1", Address);
            domain.Run("create", isMit ? "mit" : "ad", files);
            foreach (var name in new[] { "resolv.conf", "krb5.conf" }) network.ReplaceInEtc(name, await File.ReadAllTextAsync(domain._directory[name]));
            await domain.StartAsync();
            return domain;
        }
        catch
        {
            domain.Dispose();
            throw;
        }
    }

    public async Task StartAsync()
    {
        _server?.Dispose();
        _server = new HostProcess([.. Script, "serve"]);
        int[] ports = _isMit ? [53, 88] : [53, 88, 389];
        Assert.That(await Poll.UntilAsync(() => ports.All(Listens), Nasgate.StartMax), () => _server.Tail);

        bool Listens(int port) => HostCommand.Run("ip", [.. _machine.Prefix.Skip(1), "ss", "-Htln", $"sport = :{port}"]).Length > 0;
    }

    /// <summary>DNS stops too. Clients then reach the gateway by its address, as with <c>smbclient -I</c>.</summary>
    public Task StopAsync() => _server!.KillTreeAsync();

    /// <summary>Logs a user on, which discards the earlier tickets. Returns the value for KRB5CCNAME.</summary>
    public string Kinit(string user)
    {
        Run("kinit", user);
        return "FILE:" + _directory[user + ".cc"];
    }

    /// <summary>Gives <see cref="Files"/> new keys, and returns the path of their keytab.</summary>
    public string ExportKeytab()
    {
        Run("keytab");
        return _directory["files.keytab"];
    }

    /// <param name="kind">"user" or "group".</param>
    public void Add(string kind, string name, uint rid) => Run("add", kind, name, $"{rid}");

    /// <summary>Runs samba-tool, or kadmin.local.</summary>
    public string Administer(params string[] arguments) => Run(["admin", .. arguments]);

    public void Dispose()
    {
        _server?.Dispose();
        _machine.Dispose();
        _directory.Dispose();
    }

    private string Run(params string[] arguments) => HostCommand.Run("ip", [.. Script.Skip(1), .. arguments]);
}
