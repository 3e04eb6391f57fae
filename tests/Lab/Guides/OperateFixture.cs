using System.Text.RegularExpressions;

namespace Gateway.Lab.Guides;

/// <summary>The joined machines a, b and c of the manual, with one file. A test must use every block of the pages that it opens.</summary>
public abstract class OperateFixture
{
    // The package's commands find its data directory. Here the service runs as root.
    private const string AsPackaged = """
        export NASGATE_DATA=/var/lib/nasgate
        sudo() { [ "$1" != -u ] || shift 2; "$@"; }

        """;

    private readonly Dictionary<char, GuideComputer> _machines = [];
    private readonly Dictionary<string, OperatePage> _pages = [];
    private GuideSite _site = null!;

    [SetUp]
    public async Task JoinThreeAsync()
    {
        _site = new GuideSite();
        _pages.Clear();
        await InstallAsync('a');
        await TypeAsync('a', "systemctl enable --now nasgate");
        await _machines['a'].AwaitLineAsync("nasgate", "nasgate: ready");
        await TypeAsync('a', "nasgate setting set network on --nfs 10.0.0.9; echo kept | nasgate file put /file");
        await JoinAsync('b');
        await JoinAsync('c');
        await SettleAsync('a');
    }

    [TearDown]
    public void Stop() => _site.Dispose();

    private protected OperatePage Page(string name) => _pages.TryGetValue(name, out var page) ? page : _pages[name] = new OperatePage(name);

    /// <param name="answer">For every question.</param>
    protected Task<string> TypeAsync(char machine, string script, string answer = "") =>
        _machines[machine].RunAsync($"{AsPackaged}exec < <(yes '{answer}')\nset -x\n{script}");

    protected Task RepeatAsync(char machine, string script) => _machines[machine].RepeatAsync(AsPackaged + script);

    protected Task SettleAsync(char machine) => RepeatAsync(machine, "nasgate machine list | grep -i 'tolerates [12] failure'");

    protected async Task JoinAsync(char machine, char inviter = 'a')
    {
        await InstallAsync(machine);
        await TypeAsync(machine, $"{await InviteAsync(inviter)} --no-start\nsystemctl enable --now nasgate");
        await _machines[machine].AwaitLineAsync("nasgate", "nasgate: ready");
    }

    /// <summary>Returns the command that joins.</summary>
    protected async Task<string> InviteAsync(char inviter = 'a') => Regex.Match(await TypeAsync(inviter, "nasgate invite"), "nasgate join .*").Value;

    /// <summary>A computer with its own kernel, at 10.0.0.9.</summary>
    private protected Task<GuideComputer> AddGuestAsync() => _site.AddClientAsync(9);

    protected void PowerOff(char machine) => _site.PowerOff(HostOf(machine));

    /// <summary>Comes last.</summary>
    protected async Task RequireWholeAsync(char machine)
    {
        await RepeatAsync(machine, "nasgate file get /file | grep kept; nasgate verify");
        Assert.That(_pages.Values.SelectMany(page => page.Unused), Is.Empty);
    }

    protected async Task InstallAsync(char machine)
    {
        _machines[machine] = await _site.AddServerAsync(HostOf(machine));
        await TypeAsync(machine, $"hostname {machine}; cp $LAB_REPOSITORY/packaging/deb/nasgate.json /etc/nasgate; mount -t tmpfs tmpfs /mnt");
    }

    private static int HostOf(char machine) => machine - 'a' + 1;
}
