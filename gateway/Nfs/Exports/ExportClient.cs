using Gateway.FileSystem;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.Exports;

/// <summary>One rule of an export: the clients that it matches, and their identity mapping. Immutable.</summary>
internal sealed class ExportClient
{
    private const int PrivilegedPortMax = 1023;

    private readonly ExportClientOptions _options;
    private readonly AddressRange _range;

    public ExportClient(ExportClientOptions options)
    {
        _options = options;
        _range = AddressRange.ParseStored(options.Match);
    }

    /// <summary>For EXPORT.</summary>
    public string Match => _range.ToString();

    public bool IsReadOnly => _options.ReadOnly;

    public bool SquashesAll => _options.Squash == Squash.All;

    public bool Matches(RpcPeer peer) => _range.Contains(peer.Address);

    public bool AcceptsPort(RpcPeer peer) => !_options.PrivilegedPortsOnly || peer.Port <= PrivilegedPortMax;

    /// <summary>The identity that the file system sees.</summary>
    public Caller ToCaller(RpcContext call) => !call.Caller.HasIds || SquashesAll || call.Session is { User.IsAnonymous: true }
        ? new Caller(_options.AnonymousUserId, _options.AnonymousGroupId)
        : call.Session is { User.IsOfDomain: true } session ? session.User.ToCaller() : SquashRoot(call.Caller);

    // No account of a domain has the id 0.
    private Caller SquashRoot(RpcCredentials credentials)
    {
        var groups = credentials.Groups.ToArray();
        if (_options.Squash == Squash.None) return new Caller(credentials.UserId, credentials.GroupId, groups);

        for (var i = 0; i < groups.Length; i++) groups[i] = SquashGroup(groups[i]);
        return new Caller(
            credentials.UserId == 0 ? _options.AnonymousUserId : credentials.UserId,
            SquashGroup(credentials.GroupId),
            groups);
    }

    private uint SquashGroup(uint group) => group == 0 ? _options.AnonymousGroupId : group;
}
