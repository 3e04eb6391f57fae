using System.Runtime.CompilerServices;
using Gateway.Cluster.Records;
using Gateway.Hosting;
using Gateway.Identity.Users;
using Gateway.Replication.Control;
using Gateway.Replication.Tests.Store;
using Gateway.Tests.Nfs.Rpc;
using Gateway.Tests.Smb;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Identity.Users;

/// <summary>Users while the control plane does not answer, and changes that others make to them.</summary>
public sealed class KnownUsersTests
{
    private ControlDirectory _directory = null!;
    private Gone _control = null!;
    private ManualTime _time = null!;
    private UserDirectory _users = null!;

    [SetUp]
    public async Task SetUp()
    {
        _directory = new ControlDirectory();
        _control = new Gone(_directory.Control);
        _time = new ManualTime();
        _users = new UserDirectory(_control, new UserSecrets(ControlDirectory.Secret()), _time);
        await _directory.Users().AddAsync(new NewUser("ann", "secret"), default);
    }

    [TearDown]
    public void TearDown() => _directory.Dispose();

    [Test]
    public async Task Who_was_known_logs_on_for_a_day()
    {
        Assert.That(await _users.FindAsync("ann", default), Is.Not.Null);
        _control.IsGone = true;
        _time.Advance(KnownUsers.KnownMax - TimeSpan.FromMinutes(1));
        Assert.That(await _users.FindAsync("ann", default), Is.Not.Null);
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.That(async () => await _users.FindAsync("ann", default), Throws.TypeOf<ControlPlaneException>());
        _control.IsGone = false;
        Assert.That(await _users.FindAsync("ann", default), Is.Not.Null);
        _control.IsGone = true;
        Assert.That(await _users.FindAsync("ann", default), Is.Not.Null);
    }

    [Test]
    public void Where_nothing_was_known_nobody_logs_on()
    {
        _control.IsGone = true;
        Assert.That(async () => await _users.FindAsync("ann", default), Throws.TypeOf<ControlPlaneException>());
    }

    [Test]
    public async Task Who_logs_on_does_not_wait_long_for_a_control_plane_that_hangs()
    {
        await _users.FindAsync("ann", default);
        _control.Hangs = true;
        var found = _users.FindAsync("ann", default).AsTask();
        Assert.That(found.IsCompleted, Is.False);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.That(await found, Is.Not.Null);
    }

    [Test]
    public async Task Groups_are_learnt_when_the_control_plane_answers_and_nobody_waits_long_for_it()
    {
        var groups = new KnownGroups(_users.Known);
        _control.IsGone = true;
        await groups.LearnAsync(default);
        Assert.That(groups.Newest.Of(1000).Length, Is.Zero);
        _control.IsGone = false;
        _control.Hangs = true;
        var learnt = groups.LearnAsync(default).AsTask();
        Assert.That(learnt.IsCompleted, Is.False);
        _time.Advance(TimeSpan.FromSeconds(1));
        await learnt;
        _control.Hangs = false;
        await groups.LearnAsync(default);
        Assert.That(groups.Newest.Of(1000).Length, Is.EqualTo(1));
    }

    [Test]
    public void Changes_need_the_control_plane()
    {
        _control.IsGone = true;
        Assert.That(
            async () => await _users.RemoveAsync("ann", default), Throws.TypeOf<ControlPlaneException>());
    }

    [Test]
    public async Task Who_is_removed_by_another_gateway_is_revoked_here()
    {
        var (ann, revoked) = (AuthenticatedUser.Of((await _users.FindAsync("ann", default))!), new TaskCompletionSource<bool>());
        _users.RightsChanged += () => revoked.TrySetResult(!_users.IsCurrent(ann));
        await using var watch = new UserWatch(_control, _users, new BackgroundLoops(_time), NullLogger.Instance);
        await _directory.Users().RemoveAsync("ann", default);
        Assert.That(await revoked.Task);
    }

    [Test]
    public async Task Of_two_users_with_one_name_the_first_counts_and_a_warning_says_so()
    {
        var log = new WarningLog();
        await using var watch = new UserWatch(_control, _users, new BackgroundLoops(_time), log);
        await WriteUsersAsync(User("Bob", 2000), User("eve", 2001), User("bob", 2002, ",\"disabled\":true"));
        await Eventually.HoldsAsync(() => log.CountOf("Bob") == 1);
        var bob = (await _users.FindAsync("bob", default))!;
        Assert.That((bob.Uid, bob.Disabled), Is.EqualTo((2000u, true)), "disabled, because one of them is");
        Assert.That((await _users.FindAsync("eve", default))!.Disabled, Is.False);
        Assert.That(await _users.ListAsync(default), Has.Count.EqualTo(2));
    }

    [TestCase("5")]
    [TestCase("{\"users\":[null]}")]
    public async Task While_the_list_cannot_be_read_the_last_one_counts(string json)
    {
        var log = new WarningLog();
        await using var watch = new UserWatch(_control, _users, new BackgroundLoops(_time), log);
        await _users.FindAsync("ann", default);
        await WriteAsync(json);
        await Eventually.HoldsAsync(() => log.CountOf("The list of users cannot be read") == 1);
        Assert.That(await _users.FindAsync("ann", default), Is.Not.Null);
        Assert.That(async () => await _users.RemoveAsync("ann", default), Throws.TypeOf<ControlPlaneException>());

        // Nobody knows a list yet. This must not keep the gateway from serving, and no first user is made.
        Assert.That(await FirstUser.TryMakeAsync(_directory.Users(), 1000, default), Is.Null);
        Assert.That(async () => await _directory.Users().FindAsync("ann", default), Throws.TypeOf<ControlPlaneException>());
    }

    private static string User(string name, int uid, string more = "") =>
        $"{{\"name\":\"{name}\",\"uid\":{uid},\"gid\":100,\"secret\":\"AA==\"{more}}}";

    private Task WriteUsersAsync(params string[] users) => WriteAsync($"{{\"users\":[{string.Join(',', users)}]}}");

    private Task WriteAsync(string json) => SharingRecords.SetAsync(_directory.Control, UserDirectory.Key, json, default);

    /// <summary>A control plane that can stop answering.</summary>
    private sealed class Gone(IControlPlane control) : IControlPlane
    {
        public bool IsGone { get; set; }

        public bool Hangs { get; set; }

        private IControlPlane There => IsGone ? throw new ControlPlaneException("gone") : control;

        public async ValueTask<ControlValue?> ReadAsync(string key, CancellationToken cancellation)
        {
            if (Hangs) await Task.Delay(Timeout.Infinite, cancellation);
            return await There.ReadAsync(key, cancellation);
        }

        public ValueTask<ControlView> ListAsync(string prefix, CancellationToken cancellation) => There.ListAsync(prefix, cancellation);

        public ValueTask<ControlValue?> CompareAndSetAsync(
            string key, long expectedVersion, string json, CancellationToken cancellation) =>
            There.CompareAndSetAsync(key, expectedVersion, json, cancellation);

        public ValueTask<bool> DeleteAsync(string key, long expectedVersion, CancellationToken cancellation) =>
            There.DeleteAsync(key, expectedVersion, cancellation);

        public async IAsyncEnumerable<ControlView> WatchAsync(string prefix, [EnumeratorCancellation] CancellationToken cancellation)
        {
            await foreach (var view in There.WatchAsync(prefix, cancellation)) yield return view;
        }

        public ValueTask<IControlPresence?> AnnounceAsync(
            string key, string json, TimeSpan timeToLive, CancellationToken cancellation) =>
            There.AnnounceAsync(key, json, timeToLive, cancellation);
    }
}
