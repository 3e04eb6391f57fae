using Gateway.Administration.Operations.Grants;
using Gateway.FileSystem.Security;
using Gateway.Settings;

namespace Gateway.Administration.Operations.Sharing;

/// <summary>A change of the ACL of a share. The lists are those of a <see cref="PermissionChange"/>.</summary>
internal sealed record ShareUpdate
{
    private const string GuestsName = "user:65534";

    /// <summary>The options that change too. Absent fields stay as they are.</summary>
    public ShareOptions? Share { get; init; }

    /// <summary>Users and groups who may read and write. With perUser, those who get a folder.</summary>
    public IReadOnlyList<string> Write { get; init; } = [];

    /// <summary>Users and groups who may only read.</summary>
    public IReadOnlyList<string> Read { get; init; } = [];

    /// <summary>Users who get no access, whatever their groups may do.</summary>
    public IReadOnlyList<string> Deny { get; init; } = [];

    /// <summary>Those who are taken off the list.</summary>
    public IReadOnlyList<string> Remove { get; init; } = [];

    /// <summary>What guests may do. It sets both their entry and the options of the share. Null keeps them.</summary>
    public AccessLevel? Guests { get; init; }

    /// <summary>Confirms the change in a volume without history.</summary>
    public bool WithoutUndo { get; init; }

    public ShareOptions ApplyTo(ShareOptions share) => Guests is not { } level ? share : share with
    {
        Guest = level == AccessLevel.Read,
        GuestWrite = level == AccessLevel.Write && !share.GuestWriteOnly,
        GuestWriteOnly = level == AccessLevel.Write && share.GuestWriteOnly,
    };

    public PermissionChange ToPermissionChange(ShareOptions share)
    {
        // Those with a folder of their own only read the directory above it.
        var (write, read) = share.PerUser ? ([], Write) : (Write, Read);
        return new PermissionChange
        {
            Write = [.. write, .. GuestsAt(AccessLevel.Write)],
            Read = [.. read, .. GuestsAt(AccessLevel.Read)],
            Deny = Deny,
            Remove = [.. Remove, .. GuestsAt(AccessLevel.None)],
            Recursive = !share.PerUser,
            WithoutUndo = WithoutUndo,
        };

        string[] GuestsAt(AccessLevel level) => Guests == level ? [GuestsName] : [];
    }

    /// <summary>For the audit trail.</summary>
    public string Describe() => new PermissionChange { Write = Write, Read = Read, Deny = Deny, Remove = Remove }.Describe();
}

/// <inheritdoc cref="SharingChange{T}"/>
/// <param name="Result">The share.</param>
/// <param name="Removed">The restrictions that the change removed.</param>
/// <param name="Warnings">Reasons why it may not work as intended.</param>
/// <param name="Permissions">The change of the directory's permissions, which may still run.</param>
internal sealed record ShareUpdated(
    ShareOptions Result, IReadOnlyList<string> Removed, IReadOnlyList<string> Warnings, PermissionJobReport Permissions);
