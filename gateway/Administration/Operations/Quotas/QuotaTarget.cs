using Gateway.FileSystem;
using Gateway.FileSystem.Tables;
using Gateway.FileSystem.Trees;
using Gateway.Hosting;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;

namespace Gateway.Administration.Operations.Quotas;

/// <summary>What a quota applies to.</summary>
/// <param name="Name">The path of a directory, or the name or numeric id of a user or group.</param>
internal sealed record QuotaTarget(QuotaKind Kind, string Name)
{
    /// <exception cref="OperationException">The name is invalid or does not exist.</exception>
    public async Task<AccountId> ResolveAsync(GatewayParts gateway, FileTree tree, CancellationToken cancellation)
    {
        if (Name.Length == 0) throw OperationException.Invalid("the name is missing; the root directory is /");
        if (Kind == QuotaKind.Directory) return await ResolvePathAsync(tree, cancellation);

        var id = Kind == QuotaKind.User ? await FindUidAsync(gateway, cancellation) : await FindGidAsync(gateway, cancellation);
        id ??= uint.TryParse(Name, out var number) ? number : await FindInDomainAsync(gateway.Users.Lookup, cancellation);
        return new AccountId(Kind, id.Value);
    }

    private async Task<uint> FindInDomainAsync(AccountLookup domain, CancellationToken cancellation)
    {
        var kind = Kind == QuotaKind.User ? "user" : "group";
        var account = await domain.FindAsync(Name, cancellation)
            ?? throw OperationException.NotFound(kind, Name, await domain.AdviseAsync(Name, cancellation));
        return account.IsGroup == (Kind == QuotaKind.Group) ? account.Id : throw OperationException.Invalid($"{account.Name} is no {kind}");
    }

    private async Task<AccountId> ResolvePathAsync(FileTree tree, CancellationToken cancellation)
    {
        var found = await tree.Paths.WalkAsync(tree.Root, VolumePath.Split(Name), NameMatch.Exact, null, cancellation);
        FileErrors.Require(found.Status, Name);
        return AccountId.OfDirectory(found.Attributes.Inode.Number);
    }

    private async Task<uint?> FindUidAsync(GatewayParts gateway, CancellationToken cancellation) =>
        (await gateway.Users.FindAsync(Name, cancellation))?.Uid ?? (Name == UserSnapshot.RootName ? 0 : null);

    private async Task<uint?> FindGidAsync(GatewayParts gateway, CancellationToken cancellation)
    {
        var groups = (await gateway.Administration.ReadAsync(cancellation)).Groups;
        return GroupName.Find(groups, Name) is { } found ? groups[found] : null;
    }
}
