namespace Gateway.Tests.Model.Office;

/// <summary>What the steps and the checks of an office share.</summary>
internal sealed class Office(TestGateway gateway, Random random, Report report) : IDisposable
{
    /// <summary>The length of a second while a call is known to wait for the next one.</summary>
    private static readonly TimeSpan ShortSecond = TimeSpan.FromMilliseconds(20);

    private int _names;

    public TestGateway Gateway => gateway;

    public Random Random => random;

    public Report Report => report;

    public Plan Plan { get; set; } = Plan.Empty;

    public List<(string Name, Plan Plan)> Snapshots { get; } = [];

    public List<Desk> Desks { get; } = [];

    /// <summary>The shares that exist, each with the name of its folder, and what they allow guests.</summary>
    public Dictionary<string, Level> Shares { get; } = [];

    /// <summary>The shares in which guests, if they are admitted, only add files.</summary>
    public HashSet<string> WriteOnly { get; } = [];

    public string NewName(string kind) => $"{kind}{++_names}";

    /// <summary>A request of the administrator.</summary>
    public void Order(string operation, object? body = null) => Wait(() => gateway.Api.Ask(operation, body));

    /// <summary>Makes a call that marks a second for its undo.</summary>
    public void Wait(Action call) => gateway.Clock.TickDuring(ShortSecond, call);

    public void RestoreFromBackup()
    {
        report.Step("backup add, backup restore");
        var members = Desks.ConvertAll(desk => desk.Member);
        Desks.ForEach(desk => desk.Dispose());
        Desks.Clear();
        gateway.RestoreFromBackupAsync().GetAwaiter().GetResult();
        Desks.AddRange(members.Select(member => new Desk(gateway, member)));
    }

    public void Dispose() => Desks.ForEach(desk => desk.Dispose());
}
