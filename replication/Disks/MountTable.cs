namespace Gateway.Replication.Disks;

/// <summary>What the kernel says of the mounted file systems, in the format of /proc/self/mountinfo (proc(5)).</summary>
public static class MountTable
{
    private const string Path = "/proc/self/mountinfo";

    /// <summary>The table of this process; empty where the kernel shows none.</summary>
    public static string Read() => File.Exists(Path) ? File.ReadAllText(Path) : "";

    /// <summary>The options of the file system that holds a path, those of the mount and of its super block.</summary>
    /// <param name="table">The text of the table.</param>
    /// <param name="path">Absolute, without symbolic links.</param>
    public static IReadOnlyList<string> OptionsOf(string table, string path) => Find(table, path)?.Options ?? [];

    /// <summary>The mount that holds a path; null when the table has none.</summary>
    /// <inheritdoc cref="OptionsOf"/>
    internal static Mount? Find(string table, string path)
    {
        var (longest, found) = (-1, default(Mount));
        foreach (var line in table.Split('\n'))
        {
            // id parent major:minor root mount-point options optional-fields... - type source super-options
            var fields = line.Split(' ');
            var dash = Array.IndexOf(fields, "-", Math.Min(6, fields.Length));
            if (dash < 0 || fields.Length < dash + 4) continue;

            // Of equal ones the last was mounted over the others.
            var point = Unescape(fields[4]);
            if (point.Length < longest || !IsWithin(path, point)) continue;
            longest = point.Length;
            found = new Mount(
                fields[2], fields[dash + 1], Unescape(fields[dash + 2]), [.. fields[5].Split(','), .. fields[dash + 3].Split(',')]);
        }

        return found;
    }

    private static bool IsWithin(string path, string mount) =>
        mount == "/" || path == mount || path.StartsWith(mount + "/", StringComparison.Ordinal);

    // Space, tab, newline and backslash come as three octal digits.
    private static string Unescape(string name) =>
        name.Replace("\\040", " ", StringComparison.Ordinal).Replace("\\011", "\t", StringComparison.Ordinal)
            .Replace("\\012", "\n", StringComparison.Ordinal).Replace("\\134", "\\", StringComparison.Ordinal);
}

/// <summary>One line of the <see cref="MountTable"/>.</summary>
/// <param name="Device">
/// Number of the super block's device. Bind mounts have that of their origin, and the subvolumes of a Btrfs have one number
/// here, though stat(2) reports a different one for each.
/// </param>
/// <param name="Type">Such as ext4.</param>
/// <param name="Source">Such as /dev/sda1.</param>
/// <param name="Options">Of the mount, then of the super block.</param>
internal sealed record Mount(string Device, string Type, string Source, IReadOnlyList<string> Options);
