using System.Collections.Concurrent;

namespace Gateway.Identity.Users.Domains;

/// <summary>
/// Follows the accounts that have a valid ticket, session or token at this gateway (ADR 57). A controller's last answer overrules their
/// tickets. Until there is one, the ticket counts.
/// </summary>
/// <remarks>Any thread.</remarks>
internal sealed class AccountStandings(KnownDomain domain, TimeProvider time)
{
    public const int AccountsMax = 50_000;

    /// <summary>How long logons wait for a controller. A later answer corrects their sessions.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<uint, Entry> _entries = new();
    private int _count;
    private long _version;

    /// <summary>Raised when <see cref="Apply"/> may have another result for a user who is logged on. Must not block or throw.</summary>
    public event Action? Changed;

    /// <summary>Grows before each <see cref="Changed"/>.</summary>
    public long Version => Interlocked.Read(ref _version);

    /// <summary>A controller has not told the groups of an account, so only its ticket does.</summary>
    public bool AreGroupsHidden => _entries.Any(one => one.Value.Known is { Gids: null });

    /// <summary>Returns the same object if the controller agrees with it, or has not answered.</summary>
    public AuthenticatedUser Apply(AuthenticatedUser user) =>
        domain.Newest is { Ids: { } ids } now ? now.ApplyTo(Find(user.Uid)?.ApplyTo(user, ids) ?? user) : user;

    /// <summary>The last answer about an account that is followed.</summary>
    public AccountStanding? Find(uint uid) => _entries.GetValueOrDefault(uid)?.Known;

    /// <summary>For each logon. It asks a controller unless the last answer agrees with the ticket: either may be the newer one.</summary>
    /// <returns>False if too many accounts are followed. The logon must be refused then.</returns>
    public ValueTask<bool> CheckAsync(AuthenticatedUser user, CancellationToken cancellation) => FollowAsync(
        user.Uid, user.TicketEnd!.Value, Find(user.Uid) is null || !ReferenceEquals(Apply(user), user), cancellation);

    /// <summary>For each use of a session or token, which may come from another gateway. It asks a controller only at the first.</summary>
    /// <returns>False if too many accounts are followed.</returns>
    public ValueTask<bool> FollowAsync(uint uid, DateTimeOffset until, CancellationToken cancellation) =>
        FollowAsync(uid, until, asks: false, cancellation);

    /// <summary>Asks a controller about an account that is followed. False if none answers.</summary>
    public async Task<bool> RefreshAsync(uint uid, CancellationToken cancellation) =>
        _entries.TryGetValue(uid, out var entry) && await Ask(uid, entry).Answered.WaitAsync(cancellation);

    /// <summary>Asks about all accounts, one at a time, so that other searches get their turn. Forgets those whose time is up.</summary>
    public async Task RefreshAllAsync(CancellationToken cancellation)
    {
        foreach (var (uid, entry) in _entries)
        {
            lock (_gate)
            {
                if (entry.Until < time.GetUtcNow() && _entries.TryRemove(new(uid, entry))) _count--;
            }

            await RefreshAsync(uid, cancellation);
        }
    }

    /// <summary>The accounts that were found disabled or deleted, each with the time of its latest change to that state.</summary>
    public IEnumerable<(uint Uid, DateTimeOffset At)> ListLapses()
    {
        lock (_gate) return [.. _entries.Where(one => one.Value.LapsedAt is not null).Select(one => (one.Key, one.Value.LapsedAt!.Value))];
    }

    private async ValueTask<bool> FollowAsync(uint uid, DateTimeOffset until, bool asks, CancellationToken cancellation)
    {
        Entry? entry;
        lock (_gate)
        {
            if (!_entries.TryGetValue(uid, out entry))
            {
                if (_count == AccountsMax) return false;

                (_entries[uid], _count) = (entry = new Entry(), _count + 1);
            }

            if (until > entry.Until) entry.Until = until;
            if (!asks && entry.Known is not null) return entry.IsRelied = true;
        }

        // A fault of the question is reported by the next round.
        var question = asks ? Ask(uid, entry) : entry.Question ?? Ask(uid, entry);
        await question.Awaited.WaitAsync(cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellation.ThrowIfCancellationRequested();
        lock (_gate) entry.IsRelied = true;
        return true;
    }

    // One question for each account at a time, and one time limit for all who wait for it.
    private Question Ask(uint uid, Entry entry)
    {
        lock (_gate)
        {
            if (entry.Question is { Answered.IsCompleted: false } running) return running;

            var answered = Task.Run(() => AskAsync(uid, entry));
            return entry.Question = new Question(answered, answered.WaitAsync(Patience, time));
        }
    }

    private async Task<bool> AskAsync(uint uid, Entry entry)
    {
        if (domain is not { Accounts: { } accounts, Newest: { Keytab: not null, Ids: { } ids } } || !ids.Contains(uid)) return false;

        try
        {
            Learn(entry, await accounts.AskStandingAsync(uid));
            return true;
        }
        catch (DomainUnavailableException)
        {
            // The last answer stays in force. The upkeep of the domain raises the alert.
            return false;
        }
    }

    private void Learn(Entry entry, AccountStanding answer)
    {
        lock (_gate)
        {
            var before = entry.Known;
            if (before?.IsSameAs(answer) == true) return;

            entry.Known = answer;
            if (!answer.IsEnabled && before?.IsEnabled != false) entry.LapsedAt = time.GetUtcNow();

            // Otherwise each first logon would have all sessions checked.
            if (!entry.IsRelied && answer.IsEnabled) return;
        }

        Interlocked.Increment(ref _version);
        Changed?.Invoke();
    }

    /// <param name="Awaited">Ends with <paramref name="Answered"/>, or when the patience of logons does.</param>
    private sealed record Question(Task<bool> Answered, Task Awaited);

    /// <summary>It changes under the gate.</summary>
    private sealed class Entry
    {
        public volatile AccountStanding? Known;
        public volatile Question? Question;
        public DateTimeOffset Until;
        public DateTimeOffset? LapsedAt;

        /// <summary>A logon has gone on with what was known then.</summary>
        public bool IsRelied;
    }
}
