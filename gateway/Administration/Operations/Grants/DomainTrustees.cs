using Gateway.FileSystem.Security;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;

namespace Gateway.Administration.Operations.Grants;

/// <summary>The accounts of the domain among the <see cref="Trustees"/> of one request.</summary>
internal sealed class DomainTrustees(UserDirectory users)
{
    private readonly Dictionary<string, DomainAccount> _accounts = new(UserName.Comparer);

    /// <summary>Only for the first unknown name, at which a request fails.</summary>
    private (string Text, string? Hint)? _advice;

    public AccountLookup Lookup => users.Lookup;

    /// <exception cref="OperationException">A name is of the domain, and no domain controller answers.</exception>
    public async Task LearnAsync(IEnumerable<string> texts, CancellationToken cancellation)
    {
        foreach (var text in texts)
        {
            var name = text[(text.IndexOf(':', StringComparison.Ordinal) + 1)..];
            if (await Lookup.FindAsync(name, cancellation) is { } account) _accounts[name] = account;
            else _advice ??= (text, await Lookup.AdviseAsync(name, cancellation));
        }
    }

    public ValueTask LearnAsync(SecurityDescriptor descriptor, SidMap sids, CancellationToken cancellation)
    {
        Sid?[] named = [descriptor.Owner, descriptor.Group, .. (descriptor.Dacl?.Entries.ToArray() ?? []).Select(entry => entry.Sid)];
        return Lookup.LearnAsync(named.OfType<Sid>().Select(sid => sids.UidOf(sid) ?? sids.GidOf(sid)).OfType<uint>(), cancellation);
    }

    public uint? FindId(string name, bool isGroup) =>
        _accounts.TryGetValue(name, out var account) && account.IsGroup == isGroup ? account.Id : null;

    public string? AdviceFor(string text) => _advice?.Text == text ? _advice.Value.Hint : null;

    public string? NameOf(Trustee trustee) => HasWrongKind(trustee) ? null : Lookup.Recall(trustee.Id)?.Name;

    /// <summary>The SID itself if the name is unknown.</summary>
    public string NameOf(Sid sid, SidMap sids) => (sids.Joined?.IdOf(sid) is { } id ? Lookup.Recall(id)?.Name : null) ?? sid.ToString();

    /// <summary>True for the uid of a group, and for the gid of a user.</summary>
    public bool HasWrongKind(Trustee trustee) => Lookup.Recall(trustee.Id)?.IsGroup == (trustee.Kind == TrusteeKind.User);
}
