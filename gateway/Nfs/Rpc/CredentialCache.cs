using Gateway.Identity.Users;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.Rpc;

/// <summary>The most recent AUTH_SYS credentials of one connection, so that equal ones are parsed once.</summary>
/// <remarks>
/// A client sends the same few over and over. The stamp in the first four bytes is ignored.
/// <para>AUTH_SYS has room for 16 groups, and the client's machine may not know all of a user's. So the gateway adds the groups that it
/// knows for the user. They do not replace the client's list: the client is already trusted about the uid, so it gains nothing by a group,
/// and rights that its own groups give stay.</para>
/// Threading: the connection's reader.
/// </remarks>
internal sealed class CredentialCache
{
    private const int Slots = 8;
    private const int StampBytes = 4;

    private (byte[] Body, RpcCredentials Parsed)[]? _known;
    private UserGroups _groups = UserGroups.None;
    private int _next;

    /// <param name="body">The opaque_auth body.</param>
    /// <param name="groups">The current groups of the users.</param>
    /// <param name="credentials">The parsed credentials, with the groups that the gateway knows.</param>
    /// <returns>False for a body that is malformed.</returns>
    public bool TryGet(ReadOnlySpan<byte> body, UserGroups groups, out RpcCredentials credentials)
    {
        credentials = RpcCredentials.None;
        if (body.Length <= StampBytes) return false;

        if (!ReferenceEquals(groups, _groups)) Renew(groups);
        var compared = body[StampBytes..];
        foreach (var (known, parsed) in _known ?? [])
        {
            if (known is null || !compared.SequenceEqual(known)) continue;

            credentials = parsed;
            return true;
        }

        if (!RpcCredentials.TryParseSys(body, out credentials)) return false;

        credentials = credentials.WithGroups(groups.Of(credentials.UserId));
        _known ??= new (byte[], RpcCredentials)[Slots];
        _known[_next] = (compared.ToArray(), credentials);
        _next = (_next + 1) % Slots;
        return true;
    }

    private void Renew(UserGroups groups)
    {
        _groups = groups;
        foreach (ref var slot in _known.AsSpan())
        {
            if (slot.Parsed is { } parsed) slot.Parsed = parsed.WithGroups(groups.Of(parsed.UserId));
        }
    }
}
