using System.Buffers.Binary;
using System.Text;

namespace Gateway.Protocol.Wire;

/// <summary>The identity of a caller: AUTH_NONE (RFC 5531 §10.1), AUTH_SYS (Appendix A), or that of a ticket. Immutable.</summary>
public sealed class RpcCredentials
{
    private readonly uint[] _groups;
    private readonly int _sent;

    private RpcCredentials(
        RpcAuthFlavor flavor, uint userId, uint groupId, ReadOnlySpan<uint> sent, ReadOnlySpan<uint> further, string machineName)
    {
        Flavor = flavor;
        UserId = userId;
        GroupId = groupId;
        _groups = [.. sent, .. further];
        _sent = sent.Length;
        MachineName = machineName;
    }

    public static RpcCredentials None { get; } = new(RpcAuthFlavor.None, 0, 0, [], [], "");

    public RpcAuthFlavor Flavor { get; }

    /// <summary>False for AUTH_NONE, whose ids mean nothing.</summary>
    public bool HasIds => Flavor != RpcAuthFlavor.None;

    public uint UserId { get; }

    public uint GroupId { get; }

    /// <summary>All supplementary groups: those that were sent, followed by those of <see cref="WithGroups"/>.</summary>
    public ReadOnlySpan<uint> Groups => _groups;

    /// <summary>At most <see cref="RpcBounds.GroupsMax"/> supplementary groups, as sent.</summary>
    public ReadOnlySpan<uint> SentGroups => _groups.AsSpan(0, _sent);

    /// <summary>
    /// The caller's name for itself, in Latin-1. It only identifies the NSM host, and must not affect any other decision.
    /// </summary>
    public string MachineName { get; }

    public static RpcCredentials Sys(uint userId, uint groupId, ReadOnlySpan<uint> groups, string machineName)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(groups.Length, RpcBounds.GroupsMax);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(machineName.Length, RpcBounds.MachineNameBytesMax);
        return new RpcCredentials(RpcAuthFlavor.Sys, userId, groupId, groups, [], machineName);
    }

    /// <summary>The holder of a ticket. It has any number of groups, and sends none.</summary>
    /// <param name="flavor">A pseudo flavor.</param>
    /// <param name="name">Stands in for the name of the machine.</param>
    public static RpcCredentials OfTicket(RpcAuthFlavor flavor, uint userId, uint groupId, ReadOnlySpan<uint> groups, string name) =>
        new(flavor, userId, groupId, [], groups, name);

    /// <summary>Parses authsys_parms: stamp, machinename&lt;255&gt;, uid, gid, gids&lt;16&gt;.</summary>
    public static bool TryParseSys(ReadOnlySpan<byte> body, out RpcCredentials credentials)
    {
        credentials = None;
        var reader = new XdrReader(body);
        reader.ReadUInt32();
        var machineName = reader.ReadOpaque(RpcBounds.MachineNameBytesMax);
        var userId = reader.ReadUInt32();
        var groupId = reader.ReadUInt32();
        var count = reader.ReadUInt32();
        if (!reader.Intact || count > RpcBounds.GroupsMax) return false;

        var groups = new uint[count];
        for (var i = 0; i < groups.Length; i++) groups[i] = reader.ReadUInt32();
        if (!reader.Intact || !reader.AtEnd) return false;

        credentials = new RpcCredentials(
            RpcAuthFlavor.Sys, userId, groupId, groups, [], Encoding.Latin1.GetString(machineName));
        return true;
    }

    /// <summary>
    /// The same caller with these additional groups, replacing any that were added before. Returns this object if nothing changes.
    /// </summary>
    public RpcCredentials WithGroups(ReadOnlySpan<uint> further) => Groups[_sent..].SequenceEqual(further)
        ? this
        : new RpcCredentials(Flavor, UserId, GroupId, SentGroups, further, MachineName);

    /// <summary>Writes the opaque_auth body (without flavor and length); returns its length.</summary>
    public int WriteBody(Span<byte> output)
    {
        if (Flavor == RpcAuthFlavor.None) return 0;

        BinaryPrimitives.WriteUInt32BigEndian(output, 0);
        BinaryPrimitives.WriteUInt32BigEndian(output[4..], (uint)MachineName.Length);
        var padded = (MachineName.Length + 3) & ~3;
        output.Slice(8, padded).Clear();
        Encoding.Latin1.GetBytes(MachineName, output[8..]);
        var rest = output[(8 + padded)..];
        BinaryPrimitives.WriteUInt32BigEndian(rest, UserId);
        BinaryPrimitives.WriteUInt32BigEndian(rest[4..], GroupId);
        BinaryPrimitives.WriteUInt32BigEndian(rest[8..], (uint)_sent);
        for (var i = 0; i < _sent; i++)
            BinaryPrimitives.WriteUInt32BigEndian(rest[(12 + (4 * i))..], _groups[i]);
        return 20 + padded + (4 * _sent);
    }
}
