using Gateway.Cluster.Records;
using Gateway.Hosting;
using Gateway.Identity.Users.Domains;
using Microsoft.Extensions.Logging;

namespace Gateway.Administration.Operations.Accounts;

/// <summary>Brings roles to SMB, asks the domain about the accounts that are logged on, and deletes ended tokens (ADR 57).</summary>
internal sealed class AccountUpkeep : IAsyncDisposable
{
    /// <summary>A change in the domain applies within five minutes, even if one round fails.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromMinutes(2);

    private readonly GatewayParts _gateway;
    private readonly TokenMakers _makers;
    private readonly BackgroundLoop _asking;
    private readonly BackgroundLoop _ending;
    private readonly ILogger _logger;
    private bool _areGroupsHidden;

    // Two loops, because a round of questions may take minutes.
    public AccountUpkeep(GatewayParts gateway, ILogger logger)
    {
        (_gateway, _makers, _logger) = (gateway, new TokenMakers(gateway), logger);
        _asking = new BackgroundLoop("check the accounts of the domain", gateway.Loops, logger);
        _ending = new BackgroundLoop("end the tokens and sessions of former users", gateway.Loops, logger);
        gateway.Users.ManagesPermissions = new ConsoleUsers(gateway).ManagesPermissions;
        gateway.Administration.Changed += gateway.Users.NoteRights;
        gateway.Users.RightsChanged += _ending.Wake;
        _asking.Start(Period, AskAsync);
        _ending.Start(Period, EndAsync);
    }

    public async ValueTask DisposeAsync()
    {
        _gateway.Users.RightsChanged -= _ending.Wake;
        _gateway.Administration.Changed -= _gateway.Users.NoteRights;
        await _asking.DisposeAsync();
        await _ending.DisposeAsync();
    }

    private async Task AskAsync(CancellationToken stop)
    {
        await _gateway.Users.Standings.RefreshAllAsync(stop);
        foreach (var token in _gateway.Administration.Known.Tokens.Values) await _makers.FollowAsync(TokenMaker.Of(token.Id), stop);

        var areHidden = _gateway.Users.Standings.AreGroupsHidden;
        if (areHidden && !_areGroupsHidden) Hosting.Log.GroupsHidden(_logger);
        _areGroupsHidden = areHidden;
    }

    private async Task EndAsync(CancellationToken stop)
    {
        // A gateway that has not seen the account disabled would admit its sessions again once it is enabled.
        var (now, known) = (_gateway.Time.GetUtcNow(), _gateway.Users.Domain.Newest?.Record.Cutoffs ?? []);
        var lapses = _gateway.Users.Standings.ListLapses().Select(one => new Cutoff(one.At, one.Uid))
            .Where(lapse => now - lapse.At < Cutoff.KeptFor && !known.Any(one => one.Covers(lapse))).ToList();
        if (lapses.Count > 0) await _gateway.Users.Domain.ChangeAsync(domain => domain!.Record.WithCutoffs(lapses, now), stop);
        await new EndedTokens(_gateway).RemoveAsync(stop);
    }
}
