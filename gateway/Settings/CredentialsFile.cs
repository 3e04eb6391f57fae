using Gateway.Replication.Control.Etcd;

namespace Gateway.Settings;

/// <summary>A name and its secret, for etcd or S3: one line <c>user:password</c> in a file that only its owner can read.</summary>
internal static class CredentialsFile
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <exception cref="StartException">The file cannot be read, is open to other users, or has another form.</exception>
    public static EtcdCredentials Read(string path, string form = "user:password")
    {
        try
        {
            if ((File.GetUnixFileMode(path) & ~OwnerOnly) != 0)
                throw new StartException($"{path} must be readable by its owner only: chmod 600 {path}");

            var text = WrittenText.ReadFile(path).TrimEnd('\r', '\n');
            var colon = text.IndexOf(':', StringComparison.Ordinal);
            return colon > 0 && colon < text.Length - 1 && !text.Contains('\n', StringComparison.Ordinal)
                ? new EtcdCredentials(text[..colon], text[(colon + 1)..])
                : throw new StartException($"{path} must contain one line, {form}");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new StartException($"{path}: {error.Message}", error);
        }
    }
}
