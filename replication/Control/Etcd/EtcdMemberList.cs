using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Replication.Control.Etcd;

/// <summary>The connections of an <see cref="EtcdClient"/> to the members of etcd.</summary>
/// <remarks>Any thread.</remarks>
internal sealed class EtcdMemberList : IDisposable
{
    private static readonly TimeSpan RefreshPeriod = TimeSpan.FromHours(1);

    private readonly EtcdOptions _options;
    private readonly TimeProvider _time;
    private readonly EtcdToken? _token;
    private readonly Func<Uri, EtcdMember> _open;
    private readonly ITimer? _refresh;
    private readonly Lock _changing = new();
    private volatile EtcdMember[] _members;

    [SuppressMessage("Usage", "CA2213", Justification = "It is a member of the list, or one that Use has dropped and disposes.")]
    private volatile EtcdMember _preferred;

    /// <exception cref="ControlPlaneException">A certificate or key cannot be read.</exception>
    public EtcdMemberList(EtcdOptions options, TimeProvider time, ILogger logger)
    {
        ArgumentOutOfRangeException.ThrowIfZero(options.Endpoints.Count);
        (_options, _time) = (options, time);
        var tls = EtcdTransport.ReadCertificates(options);
        _token = options.Credentials is null ? null : new EtcdToken(options.Credentials);
        var skips = options.LogsSkippedMembers ? logger : NullLogger.Instance;
        var own = options.RereadsCertificate ? new EtcdCertificate(options) : null;
        own?.Refresh();

        // Not on the thread of the timers, because the disk may hang.
        if (own is not null) _refresh = time.CreateTimer(_ => Task.Run(own.Refresh), null, RefreshPeriod, RefreshPeriod);
        _open = address => new(EtcdTransport.Open(address, tls, options, own), address, _token, options.AttemptTimeout, time, skips);
        _members = [.. options.Endpoints.Select(_open)];
        _preferred = _members[0];
    }

    public int Count => _members.Length;

    public IEnumerable<Uri> Addresses => _members.Select(member => member.Address);

    /// <summary>The member that is asked first.</summary>
    public EtcdMember Preferred
    {
        get => _preferred;
        set => _preferred = value;
    }

    /// <summary>
    /// Replaces the members, and prefers the first. Calls to a dropped member may finish; then its watches move to another one.
    /// </summary>
    public void Use(IReadOnlyList<Uri> endpoints)
    {
        ArgumentOutOfRangeException.ThrowIfZero(endpoints.Count);
        lock (_changing)
        {
            var before = _members;
            _members = [.. endpoints.Select(address => Array.Find(before, member => member.Address == address) ?? _open(address))];
            _preferred = _members[0];
            foreach (var dropped in before.Except(_members))
                Task.Delay(_options.AttemptTimeout * 2, _time).ContinueWith(_ => dropped.Dispose(), TaskScheduler.Default);
        }
    }

    public EtcdMember After(EtcdMember member)
    {
        var members = _members;
        return members[(Array.IndexOf(members, member) + 1) % members.Length];
    }

    public void Dispose()
    {
        foreach (var member in _members) member.Dispose();
        _token?.Dispose();
        _refresh?.Dispose();
    }
}
