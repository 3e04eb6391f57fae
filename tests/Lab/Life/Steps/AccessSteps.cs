using Gateway.Lab.Life.Clients;

namespace Gateway.Lab.Life.Steps;

/// <summary>The administrator closes folders. They must stay closed, whatever happens to the cluster afterwards.</summary>
internal sealed class AccessSteps(ClusterLife life)
{
    private const string Password = "a-long-password";
    private const string Allowed = "allowed";
    private const string Denied = "AccessDenied";

    private bool _isClosed;
    private int _scans;

    public IEnumerable<LifeStep> All => [new("close-folders", () => !_isClosed, CloseAsync)];

    /// <exception cref="FindingException">Somebody gets more or less than was meant.</exception>
    public async Task CheckAsync()
    {
        if (!_isClosed) return;

        await ExpectAsync(Allowed, "clerk", "Books", (drive, stop) => drive.Read("Payroll/f", stop));
        await ExpectAsync(Allowed, "auditor", "Books", (drive, stop) => drive.Read("f", stop));
        await ExpectAsync(Denied, "auditor", "Books", (drive, stop) => drive.Read("Payroll/f", stop));
        await ExpectAsync(Denied, "leaver", "files", (drive, stop) => drive.Read("Books/f", stop));
        await ExpectAsync(Allowed, "guest", "Scans", (drive, stop) => drive.Add(() => $"scan{++_scans}", stop));
        await ExpectAsync(Denied, "guest", "Scans", (drive, stop) => drive.Read($"scan{_scans}", stop));
        await ExpectAsync(Allowed, "clerk", "Scans", (drive, stop) => drive.Read($"scan{_scans}", stop));
    }

    private async Task CloseAsync()
    {
        const string script = $"""
            nasgate group add books
            for user in clerk leaver; do echo {Password} | nasgate user add $user --groups books --password-stdin; done
            echo {Password} | nasgate user add auditor --password-stdin
            nasgate share add Books --write books
            nasgate share add Scans --write clerk --guests write-only
            nasgate file mkdir /Books/Payroll
            for file in f Payroll/f; do echo figures | nasgate file put /Books/$file; done
            nasgate permission set /Books/Payroll --write clerk --replace --recursive
            nasgate share set Books --read auditor
            nasgate user set leaver --groups ''
            """;
        var owner = await life.Administrator.OwnerAsync();
        foreach (var line in script.Split('\n')) await life.Site.Lab.ShellAsync(owner.Number, line);
        _isClosed = true;
    }

    private async Task ExpectAsync(string expected, string user, string share, Action<SmbDrive, CancellationToken> call)
    {
        var found = await life.Office.TryAsync(user, Password, share, call) ?? Allowed;
        if (!found.Contains(expected, StringComparison.Ordinal)) throw new FindingException($"{user} in {share}: {found}, not {expected}.");
    }
}
