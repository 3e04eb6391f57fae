using Gateway.FileSystem;
using Gateway.FileSystem.Names;
using Gateway.FileSystem.Opens;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.Information;
using Gateway.Smb.Names;

namespace Gateway.Smb.Commands;

/// <summary>SET_INFO that renames a file or creates a hard link: MS-FSA 2.1.5.15.11 and 2.1.5.15.6.</summary>
internal static class SetNames
{
    /// <summary>Flags for something that is not supported: removing a target while it is open.</summary>
    private const FileRenameFlags Refused = FileRenameFlags.PosixSemantics | FileRenameFlags.IgnoreReadOnlyAttribute;

    public static ValueTask<NtStatus> RenameAsync(SmbRequest request, Open file, ReadOnlySpan<byte> buffer, bool extended)
    {
        var status = TryParse(buffer, extended, out var path, out var replaces);
        if (status != NtStatus.Success) return new(status);
        if (path.Names.Count == 0)
        {
            return path.Stream.IsEmpty && !path.NamesData
                ? new(NtStatus.ObjectNameInvalid)
                : RenameStreamAsync(request, file, path, replaces);
        }

        if (path.HasStreamSuffix || file.IsStream) return new(NtStatus.InvalidParameter);
        return RenameAsync(request, file, path, replaces);
    }

    public static ValueTask<NtStatus> LinkAsync(SmbRequest request, Open file, ReadOnlySpan<byte> buffer)
    {
        // No right that was granted at open covers this class.
        if (request.Tree.Share.IsReadOnly || request.Tree.IsWriteOnly) return new(NtStatus.AccessDenied);
        var status = TryParse(buffer, extended: false, out var path, out var replaces);
        if (status != NtStatus.Success) return new(status);
        if (path.Names.Count == 0 || path.HasStreamSuffix || file.IsStream)
            return new(NtStatus.InvalidParameter);
        return LinkAsync(request, file, path, replaces);
    }

    private static NtStatus TryParse(ReadOnlySpan<byte> buffer, bool extended, out SmbPath path, out bool replaces)
    {
        path = SmbPath.Root;
        replaces = false;
        if (!FileRenameInformation.TryParse(buffer, extended, out var information)) return NtStatus.InvalidParameter;

        // MS-FSCC 2.4.37.2: over the network, a path can only start at the share's root.
        if (information.RootDirectory != 0) return NtStatus.InvalidParameter;
        if ((information.Flags & Refused) != 0) return NtStatus.NotSupported;
        replaces = (information.Flags & FileRenameFlags.ReplaceIfExists) != 0;

        var name = information.FileName;
        if (name is [(byte)'\\', 0, ..]) name = name[sizeof(char)..];
        return SmbPath.TryParse(name, out path);
    }

    private static async ValueTask<NtStatus> RenameAsync(SmbRequest request, Open file, SmbPath path, bool replaces)
    {
        var (status, directory) = await FindDirectoryAsync(request, file, path);
        if (status != NtStatus.Success) return status;

        // macOS renames directories that contain open files, as on its own file systems.
        var posix = request.Session.IsApple;
        var wait = new BreakWait(request);
        return wait.StatusOf(
            await file.Names.RenameAsync(directory, path.Names[^1], replaces, posix, wait.Begin, request.Aborted));
    }

    private static async ValueTask<NtStatus> LinkAsync(SmbRequest request, Open file, SmbPath path, bool replaces)
    {
        // An administrator's open may have passed closed directories, but only to reach the permissions (ADR 57).
        if (file.Token is { PassesAll: true, IsAdministrator: false } && !OpenReview.IsReachable(file, request.Tree.Token))
            return NtStatus.AccessDenied;

        var (status, directory) = await FindDirectoryAsync(request, file, path);
        if (status != NtStatus.Success) return status;

        var wait = new BreakWait(request);
        var linked = await file.Names.LinkAsync(directory, path.Names[^1], replaces, wait.Begin, request.Aborted);
        return linked == FileStatus.Exists && request.Header.IsReplay && await IsLinkedAsync(file, directory, path)
            ? NtStatus.Success
            : wait.StatusOf(linked);
    }

    /// <summary>True if the request was already executed, and only its response was lost.</summary>
    private static async ValueTask<bool> IsLinkedAsync(Open file, InodeId directory, SmbPath path)
    {
        var found = await file.Tree.Paths.WalkAsync(directory, [path.Names[^1]], file.Holder.NameMatch, null);
        return found.Status == FileStatus.Ok && found.Attributes.Inode == file.File;
    }

    private static async ValueTask<NtStatus> RenameStreamAsync(
        SmbRequest request, Open file, SmbPath path, bool replaces)
    {
        // The main content cannot be renamed, and no stream can take its place.
        if (!file.IsStream || path.NamesData) return NtStatus.InvalidParameter;
        var wait = new BreakWait(request);
        return wait.StatusOf(await file.Streams.RenameAsync(path.Stream, replaces, wait.Begin, request.Aborted));
    }

    /// <summary>Finds the directory of the new name, by the path from the share's root.</summary>
    private static async ValueTask<(NtStatus Status, InodeId Directory)> FindDirectoryAsync(
        SmbRequest request, Open file, SmbPath path)
    {
        if (path.Names.Count == 1) return (NtStatus.Success, request.Tree.Root);

        var names = new ReadOnlyMemory<byte>[path.Names.Count - 1];
        for (var index = 0; index < names.Length; index++) names[index] = path.Names[index];
        var (match, token) = (file.Holder.NameMatch, file.Token.PassesAll ? request.Tree.Token : file.Token);
        var walk = await file.Tree.Paths.WalkAsync(request.Tree.Root, names, match, token, request.Aborted);
        var meetsLink = walk.Status == FileStatus.StoppedOnSymbolicLink || walk.Attributes.Type == InodeType.SymbolicLink;
        if (meetsLink && request.Tree.Share.FollowsLinks)
        {
            walk = (await LinkWalk.RunAsync(
                file.Tree.Paths, request.Tree.Root, names, last: true, LinkRules.OfOpens(token, match), request.Aborted)).Walk;
        }

        return walk.Status switch
        {
            FileStatus.Ok when walk.Attributes.Type == InodeType.Directory => (NtStatus.Success, walk.Attributes.Inode),
            FileStatus.Ok or FileStatus.NoEntry or FileStatus.PathNotFound or FileStatus.NotDirectory =>
                (NtStatus.ObjectPathNotFound, default),
            _ => (walk.Status.ToNtStatus(), default),
        };
    }
}
