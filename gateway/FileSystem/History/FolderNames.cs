using System.Text;

namespace Gateway.FileSystem.History;

/// <summary>The names of the directories that lead into the history.</summary>
internal static class FolderNames
{
    /// <summary>The directory in <c>.snapshots</c> that lists deleted files.</summary>
    public const string Deleted = "deleted";

    /// <summary>The unlisted directory in every directory that lists its snapshots and earlier times.</summary>
    public static ReadOnlySpan<byte> Snapshots => ".snapshots"u8;

    /// <summary>Its name in a directory that has a real <c>.snapshots</c>.</summary>
    public static ReadOnlySpan<byte> OtherSnapshots => ".nasgate-snapshots"u8;

    /// <summary>True for <c>.snapshots</c> and its other name, ignoring case.</summary>
    public static bool IsSnapshots(ReadOnlySpan<byte> name) =>
        Ascii.EqualsIgnoreCase(name, Snapshots) || Ascii.EqualsIgnoreCase(name, OtherSnapshots);

    /// <summary>True for <see cref="Deleted"/>, ignoring case.</summary>
    public static bool IsDeleted(ReadOnlySpan<byte> name) => Ascii.EqualsIgnoreCase(name, Deleted);

    /// <inheritdoc cref="IsDeleted(ReadOnlySpan{byte})"/>
    public static bool IsDeleted(string name) => name.Equals(Deleted, StringComparison.OrdinalIgnoreCase);
}
