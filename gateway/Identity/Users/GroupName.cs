namespace Gateway.Identity.Users;

/// <summary>Finds groups by name. Case does not matter, as with users.</summary>
internal static class GroupName
{
    /// <summary>The stored form of a name; null if no group has it.</summary>
    /// <exception cref="UserException">
    /// Several groups differ only by case, which earlier versions allowed, and the name is not exactly that of one.
    /// </exception>
    public static string? Find(IReadOnlyDictionary<string, uint> groups, string name) => groups.ContainsKey(name)
        ? name
        : groups.Keys.Where(known => UserName.Comparer.Equals(known, name)).Order(StringComparer.Ordinal).ToList() switch
        {
            [] => null,
            [var only] => only,
            var several => throw new UserException(
                ErrorCode.Invalid, $"'{name}' may be the group {string.Join(" or ", several)}: specify the exact name"),
        };
}
