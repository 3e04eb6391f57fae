using static Microsoft.Playwright.Assertions;

namespace Gateway.Lab.Browser;

/// <summary>A gateway on the network, and for each test a page on which an administrator is logged in.</summary>
public abstract class ConsoleFixture
{
    protected const string Address = $"https://{LabNetwork.HostAddress}:8443";

    protected static readonly TimeSpan Soon = TimeSpan.FromSeconds(40);

    private protected LabDirectory Directory { get; private set; } = null!;

    private protected LabNetwork Network { get; private set; } = null!;

    private protected Nasgate Nasgate { get; private set; } = null!;

    private protected HostProcess Gateway { get; set; } = null!;

    private protected LabBrowser Browser { get; private set; } = null!;

    private protected SmbTarget Admin { get; private set; } = null!;

    private protected ConsolePage Console { get; private set; } = null!;

    [OneTimeSetUp]
    public async Task StartGateway()
    {
        (Directory, Network) = (new LabDirectory(), new LabNetwork());
        Nasgate = new Nasgate(Network, Directory);
        Gateway = await Nasgate.UpAsync(Directory["data"], "--memory", "600M", "--metrics-port", "9464");
        Admin = new SmbTarget(Network, await Nasgate.AddUserAsync("admin", "--role", "administrator"));
        Browser = await LabBrowser.StartAsync(Network, Directory);
    }

    [SetUp]
    public async Task LogIn() => Console = await OpenAsync(Admin.User);

    [TearDown]
    public async Task ClosePage() => await Console.DisposeAsync();

    [OneTimeTearDown]
    public async Task StopGateway()
    {
        await Browser.DisposeAsync();
        Gateway.Dispose();
        Network.Dispose();
        Directory.Dispose();
    }

    private protected async Task<ConsolePage> OpenAsync(SmbUser user)
    {
        var page = await Browser.OpenAsync(Address);
        await page.LogInAsync(user);
        return page;
    }

    protected Task SeeAsync(string card, string row, string text = "") => Expect(Console.Row(card, row).First).ToContainTextAsync(text);

    protected Task SeeNoAsync(string card, string row) => Expect(Console.Row(card, row)).ToHaveCountAsync(0);

    protected Task DoAsync(string button, params string[] values) => Console.DoAsync(Console.Main, button, values);

    protected Task DoInRowAsync(string card, string row, string button, params string[] values) => Console.DoAsync(Console.Row(card, row), button, values);

    /// <summary>Runs all commands that the forms of this test have shown, in their order.</summary>
    protected async Task ReplayAsync()
    {
        foreach (var command in Console.Commands) await Nasgate.ShellAsync(command);
    }
}
