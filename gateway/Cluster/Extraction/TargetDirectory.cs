using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Gateway.Cluster.Extraction;

/// <summary>The directory that receives the files. Only its owner can enter it. Until it is disposed, it has a scratch directory.</summary>
internal sealed class TargetDirectory : IDisposable
{
    private readonly string _scratchPath;

    private TargetDirectory(string path, SafeFileHandle root)
    {
        LocalFiles.SetMode(root, LocalFiles.PrivateDirectory);

        // The files would inherit it, and grant access that they did not grant in the volume.
        LocalFiles.RemoveDefaultAcl(root);

        // Random, so that the volume cannot have this name.
        var name = $".nasgate-extract-{Path.GetRandomFileName()}";
        (Root, _scratchPath) = (root, Path.Join(path, name));
        Scratch = LocalFiles.CreateDirectory(root, Encoding.UTF8.GetBytes(name));
    }

    public SafeFileHandle Root { get; }

    /// <summary>Files are written here, and get their names when they are finished.</summary>
    public SafeFileHandle Scratch { get; }

    public string RowsPath => Path.Join(_scratchPath, "rows");

    /// <summary>Refuses a path that is not a new or empty directory of this user outside of the sources. Changes nothing.</summary>
    /// <param name="path">Absolute, without a slash at the end.</param>
    public static void Check(string path, IEnumerable<string> sources)
    {
        var exists = Directory.Exists(path);
        if (!exists && Path.Exists(path)) throw new OperationException(ErrorCode.AlreadyExists, $"{path} is not a directory");

        var nearest = exists ? path : Path.GetDirectoryName(path)!;
        if (!Directory.Exists(nearest)) throw new OperationException(ErrorCode.NotFound, $"{nearest} does not exist");
        if (sources.FirstOrDefault(source => IsWithin(nearest, source)) is { } outer)
            throw new OperationException(ErrorCode.Invalid, $"{path} is inside {outer}, which must not be changed: choose another target");
        if (!exists) return;

        var advice = $"name a new directory, such as {Path.Join(path, "extracted")}";
        if (Directory.EnumerateFileSystemEntries(path).Any())
            throw new OperationException(ErrorCode.AlreadyExists, $"{path} is not empty: {advice}");
        if (LocalFiles.Describe(path).Uid != LocalFiles.GetUserId())
            throw new OperationException(ErrorCode.PermissionDenied, $"{path} belongs to another user: {advice}");
    }

    /// <param name="path">Has passed <see cref="Check"/>.</param>
    public static TargetDirectory Create(string path)
    {
        var root = Directory.Exists(path) ? LocalFiles.OpenDirectory(path) : CreateRoot(path);
        try
        {
            return new TargetDirectory(path, root);
        }
        catch
        {
            root.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        Scratch.Dispose();
        Root.Dispose();
        Directory.Delete(_scratchPath, recursive: true);
    }

    private static SafeFileHandle CreateRoot(string path)
    {
        using var parent = LocalFiles.OpenDirectory(Path.GetDirectoryName(path)!);
        try
        {
            return LocalFiles.CreateDirectory(parent, Encoding.UTF8.GetBytes(Path.GetFileName(path)));
        }
        catch (IOException error)
        {
            throw new IOException($"cannot create {path}: {error.Message}", error.HResult);
        }
    }

    // Compares inodes, because symbolic links and bind mounts give a directory several paths.
    public static bool IsWithin(string path, string outer)
    {
        var wanted = LocalFiles.Describe(outer).Identity;
        for (var at = LocalFiles.Describe(path).Identity; at != wanted;)
        {
            path += "/..";
            var parent = LocalFiles.Describe(path).Identity;
            if (parent == at) return false;

            at = parent;
        }

        return true;
    }
}
