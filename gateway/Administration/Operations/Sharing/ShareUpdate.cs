using Gateway.Administration.Operations.Grants;
using Gateway.FileSystem.Security;
using Gateway.Settings;

namespace Gateway.Administration.Operations.Sharing;

/// <summary>A change of the people of a share. The lists are those of a <see cref="PermissionChange"/>.</summary>
internal sealed record ShareUpdate
{
    private const string GuestsName = "user:65534";

    /// <summary>The options that change too. Only the fields that a request names count.</summary>
    public ShareOptions? Share { get; init; }

    public IReadOnlyList<string> Write { get; init; } = [];

    public IReadOnlyList<string> Read { get; init; } = [];

    public IReadOnlyList<string> Deny { get; init; } = [];

    public IReadOnlyList<string> Remove { get; init; } = [];

    /// <summary>Sets both their entry and the options of the share. Null keeps them.</summary>
    public AccessLevel? Guests { get; init; }

    /// <inheritdoc cref="PermissionChange.WithoutUndo"/>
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
internal sealed record ShareUpdated(
    ShareOptions Result, IReadOnlyList<string> Removed, IReadOnlyList<string> Warnings, PermissionJobReport Permissions);
