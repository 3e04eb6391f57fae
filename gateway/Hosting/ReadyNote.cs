using System.Globalization;
using System.Net;
using System.Text;
using Gateway.Cluster.Reports;
using Gateway.FileSystem;
using Gateway.Hosting.Serving;
using Gateway.Hosting.Volumes;
using Gateway.Identity.Users;
using Gateway.Network.Sockets;
using Gateway.Settings;

namespace Gateway.Hosting;

/// <summary>
/// The text that a gateway prints when it serves: the line that scripts wait for, who may write, and commands to mount the volume.
/// </summary>
internal sealed record ReadyNote
{
    public required string Volume { get; init; }

    /// <summary>Where the gateway listens.</summary>
    public required IPEndPoint Nfs { get; init; }

    /// <summary>Where clients find the volume: its service address, or the address of this machine.</summary>
    public required HostPort Place { get; init; }

    /// <summary>The paths of the exports; empty if the volume is not exported.</summary>
    public required IReadOnlyList<string> Exports { get; init; }

    public IReadOnlyList<ProtectedExport> ProtectedExports { get; init; } = [];

    /// <inheritdoc cref="MountCommand.ListNfs4"/>
    public IReadOnlyList<string>? Nfs4Exports { get; init; }

    /// <summary>Whether a port mapper leads clients to this gateway.</summary>
    public required bool HasPortmap { get; init; }

    /// <summary>The attributes of the root directory; null if they cannot be read.</summary>
    public required InodeAttributes? Root { get; init; }

    /// <summary>Where SMB listens; null without SMB.</summary>
    public required IPEndPoint? Smb { get; init; }

    /// <summary>The first share of the volume; null for none.</summary>
    public required string? Share { get; init; }

    /// <summary>A user who may log on to the share; null if there is none yet.</summary>
    public required string? User { get; init; }

    /// <summary>The line about the password of the user that was just created; null if there were users already.</summary>
    public required string? PasswordLine { get; init; }

    /// <inheritdoc cref="GatewayOptions.CommandOf"/>
    public required Func<string, string> Command { get; init; }

    /// <inheritdoc cref="NetworkChoice.Advise"/>
    public required string NetworkAdvice { get; init; }

    /// <summary>Describes the first volume, or another one that is served here. Returns null if none is served.</summary>
    public static async Task<ReadyNote?> TryMakeAsync(
        GatewayOptions options, FileServer server, GatewayVolumes volumes, KnownUsers users, string? passwordLine)
    {
        var volume = server.Volumes.Order().OrderBy(name => name != GatewayOptions.FirstVolume).FirstOrDefault();
        if (volume is null || server.Protocols is not { } protocols || server.Find(volume) is not { } tree) return null;

        var root = await tree.Attributes.GetAsync(tree.Root);
        return new ReadyNote
        {
            Volume = volume,
            Nfs = protocols.NfsAddress,
            Place = (volumes.Find(volume) is { } lifecycle ? volumes.Places.Of(lifecycle.Status) : null) ?? OwnAddress.Of(options),
            Exports = server.PathsOf(volume),
            ProtectedExports = MountCommand.ListProtected(server, volume),
            Nfs4Exports = MountCommand.ListNfs4(server, volume),
            HasPortmap = protocols.IsInPortmap,
            Root = root.Status == FileStatus.Ok ? root.Attributes : null,
            Smb = protocols.SmbAddress,
            Share = server.SharesOf(volume) is [var share, ..] ? share : null,
            User = users.Newest.Users.Values.Where(user => !user.Disabled).OrderBy(user => user.Name != FirstUser.Name)
                .ThenBy(user => user.Uid).FirstOrDefault()?.Name,
            PasswordLine = passwordLine,
            Command = options.CommandOf,
            NetworkAdvice = NetworkChoice.Advise(options),
        };
    }

    public override string ToString()
    {
        var note = new StringBuilder();
        Append(note, $"nasgate: ready, serving {Volume} on {Nfs}");
        note.AppendLine();
        AppendNfs(note);
        if (Smb is not null && Share is not null) AppendSmb(note, Smb, Share);
        if (PasswordLine is not null) note.AppendLine().AppendLine(PasswordLine);
        if (IPAddress.IsLoopback(Nfs.Address))
        {
            note.AppendLine();
            Append(note, $"Only this machine is served. To serve the network, {NetworkAdvice}");
        }

        // It comes last, is not indented, and lacks the word "mount", for the scripts that look for the lines above.
        if (Nfs4Exports is null && Exports.Count > 0)
        {
            note.AppendLine();
            Append(note, $"NFS version 4 is off. It needs only one port, but has no setfacl. To use it: {Command("setting set nfs4 on")}");
        }

        return note.ToString().TrimEnd();
    }

    /// <summary>Describes who may create files in a root directory.</summary>
    internal static string Writers(in InodeAttributes root)
    {
        const uint OthersWrite = 2;
        const uint GroupWrites = 16;
        if (root.HasDescriptor) return "The ACL of the root directory decides who may write there.";
        if ((root.Mode & OthersWrite) != 0) return "Everyone may write there.";

        var writers = WritersOf(root.Uid, (root.Mode & GroupWrites) == 0 ? null : root.Gid);
        return $"{writers} may write there. To allow others, run chown or chmod on /mnt as root.";
    }

    /// <summary>Names the owner, and the group if it may write too.</summary>
    internal static string WritersOf(uint uid, uint? gid) => string.Create(
        CultureInfo.InvariantCulture, $"{(uid == 0 ? "Root" : $"User {uid}")}{(gid is null ? " alone" : $" and members of group {gid}")}");

    private static void Append(StringBuilder note, FormattableString line) => note.AppendLine(line.ToString(CultureInfo.InvariantCulture));

    private void AppendNfs(StringBuilder note)
    {
        foreach (var path in Exports) Append(note, $"  {MountCommand.Nfs(Place, path, HasPortmap, ProtectedExports, Nfs4Exports)}");
        if (Exports.Count == 0) Append(note, $"It cannot be mounted over NFS, because it has no export. Claims need none.");
        note.AppendLine();
        if (Root is { } root) Append(note, $"{Writers(root)}");
        if (!Exports.Except(Nfs4Exports ?? []).Any() || MountCommand.IsLocal(Place)) return;

        note.AppendLine(HasPortmap
            ? MountCommand.LockHint
            : "No port mapper leads here, so clients must name the ports, and locks stay local. Run rpcbind, or --portmap as root.");
    }

    private void AppendSmb(StringBuilder note, IPEndPoint smb, string share)
    {
        var user = User ?? FirstUser.Name;
        var place = Place with { Port = smb.Port };
        note.AppendLine();
        if (User is null)
        {
            Append(note, $"SMB has no users yet. Add the first one on this machine:");

            // The user gets the uid of the root directory's owner, so that both protocols show the same person. Not needed for the
            // uid that the first user gets by default.
            var uid = Root is { Uid: not (0 or UserDirectory.FirstUid) and var owner } ? $" --uid {owner}" : "";
            Append(note, $"  {Command($"user add {user}{uid}")}");
        }

        Append(note, $"SMB on {smb}; from Linux, from Windows, and from a Mac (Finder, Go, Connect to server):");
        Append(note, $"  {MountCommand.Smb(place, share, user)}");
        Append(note, $"  {MountCommand.Windows(place, share, user)}");
        Append(note, $"  {MountCommand.Finder(place, share, user)}");
    }
}
