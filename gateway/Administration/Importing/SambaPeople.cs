using Gateway.FileSystem.Security;

namespace Gateway.Administration.Importing;

/// <summary>Who may use a Samba share. The names begin with <c>user:</c> or <c>group:</c>.</summary>
/// <param name="Valid">Empty admits all.</param>
/// <param name="IsReadOnly">For those who are neither among the writers nor among the readers.</param>
internal sealed record SambaPeople(
    IReadOnlyList<string> Valid, IReadOnlyList<string> Writers, IReadOnlyList<string> Readers, IReadOnlyList<string> Denied,
    bool IsReadOnly)
{
    public const string UserPrefix = "user:";
    public const string GroupPrefix = "group:";

    public IEnumerable<string> Names => Valid.Concat(Writers).Concat(Readers).Concat(Denied).Distinct();

    public static bool IsGroup(string name) => name.StartsWith(GroupPrefix, StringComparison.Ordinal);

    /// <summary>What the share allows somebody, by the rules of smb.conf(5). The permissions of the files count besides.</summary>
    /// <param name="isMeant">True for a name of that user, or of one of their groups.</param>
    public AccessLevel LevelOf(Func<string, bool> isMeant) =>
        Denied.Any(isMeant) || (Valid.Count > 0 && !Valid.Any(isMeant)) ? AccessLevel.None
        : Writers.Any(isMeant) || (!IsReadOnly && !Readers.Any(isMeant)) ? AccessLevel.Write
        : AccessLevel.Read;
}
