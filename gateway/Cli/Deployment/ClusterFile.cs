using Gateway.Cluster.Records;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>The file of an exported cluster.</summary>
internal static class ClusterFile
{
    public const string StandardOutput = "-";

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <exception cref="StartException">The file cannot be read.</exception>
    public static string Read(string file)
    {
        try
        {
            return WrittenText.ReadFile(file);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new StartException($"{file}: {error.Message}", error);
        }
    }

    /// <summary>Creates the file. Only its owner may read it, because it contains the users' sealed password hashes.</summary>
    /// <exception cref="StartException">The file already exists, or cannot be created.</exception>
    public static async Task WriteAsync(string file, string text)
    {
        if (file == StandardOutput)
        {
            await Console.Out.WriteAsync(text);
            return;
        }

        try
        {
            NewFile.Write(file, text, OwnerOnly);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StartException($"{file}: {error.Message}", error);
        }
    }
}
