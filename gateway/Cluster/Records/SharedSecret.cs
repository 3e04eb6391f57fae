using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Gateway.Replication.Disks;

namespace Gateway.Cluster.Records;

/// <summary>
/// The secret by which gateways and nodes recognize each other: 32 random bytes as hex, in a file that only its owner can read.
/// </summary>
internal static partial class SharedSecret
{
    private const int SecretBytes = 32;
    private const int FileExists = 17; // EEXIST
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>
    /// Reads the secret, and creates the file if it does not exist. Processes that start at the same time get the same secret.
    /// </summary>
    /// <exception cref="StartException">The file cannot be created or read, is open to others, or contains no secret.</exception>
    public static byte[] LoadOrCreate(string path)
    {
        try
        {
            // Container engines create a directory when a file to mount does not exist.
            if (Directory.Exists(path))
                throw new StartException($"the secret file {path} is a directory: remove it, and copy the secret there");
            if (!File.Exists(path)) Create(path, RandomNumberGenerator.GetBytes(SecretBytes));
            if ((File.GetUnixFileMode(path) & ~OwnerOnly) != 0)
                throw new StartException($"the secret file {path} must be readable by its owner only: chmod 600 {path}");

            var secret = Convert.FromHexString(File.ReadAllText(path, Encoding.ASCII).Trim());
            return secret.Length == SecretBytes ? secret : throw new FormatException();
        }
        catch (FormatException)
        {
            throw new StartException(
                $"the secret file {path} must contain {SecretBytes} bytes in hex: copy it again from a working machine of the cluster");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or DiskException)
        {
            throw new StartException($"the secret file {path}: {error.Message}", error);
        }
    }

    /// <summary>Saves the secret of the cluster that this machine joins. It never replaces another.</summary>
    /// <exception cref="StartException">The file has another secret.</exception>
    /// <exception cref="IOException">The file cannot be created.</exception>
    public static void Save(string path, byte[] secret)
    {
        if (!Path.Exists(path)) Create(path, secret);
        if (!CryptographicOperations.FixedTimeEquals(LoadOrCreate(path), secret))
            throw new StartException($"{path} is the secret of another cluster: move it aside");
    }

    private static void Create(string path, byte[] secret)
    {
        var directory = Path.GetDirectoryName(path)!;
        Directory.CreateDirectory(directory, OwnerOnly | UnixFileMode.UserExecute);
        var temporary = Path.Combine(directory, $".secret.{Convert.ToHexString(RandomNumberGenerator.GetBytes(8))}");
        NewFile.Write(temporary, Convert.ToHexString(secret) + "\n", OwnerOnly);

        // A rename could replace the secret of a process that was faster, because File.Move checks for the target before it renames. Nodes
        // that use the replaced secret could never connect again. A link fails instead, and then the other process's secret is used.
        var linked = Link(temporary, path) == 0;
        var error = Marshal.GetLastPInvokeError();
        File.Delete(temporary);
        if (!linked && error != FileExists)
            throw new IOException($"link failed: {Marshal.GetPInvokeErrorMessage(error)}");

        // The cluster's identity is derived from the secret. So it must not disappear in a power failure after the first write.
        using var disk = new LinuxDisk(directory);
        disk.SyncDirectory();
    }

    [LibraryImport("libc", EntryPoint = "link", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Link(string existing, string added);
}
