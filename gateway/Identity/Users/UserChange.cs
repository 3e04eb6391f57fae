namespace Gateway.Identity.Users;

/// <summary>A change of a user. Null keeps a value.</summary>
internal sealed record UserChange(
    string? Password = null, Role? Role = null, bool? Disabled = null, uint? Gid = null, IReadOnlyList<uint>? Groups = null)
{
    // The generated method would print the password too.
    public override string ToString() => nameof(UserChange);
}
