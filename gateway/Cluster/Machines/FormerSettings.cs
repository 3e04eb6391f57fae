using System.Net;
using System.Text.Json;
using Gateway.Cluster.Records;
using Gateway.Settings;

namespace Gateway.Cluster.Machines;

/// <summary>
/// The <see cref="SharedSettings"/> of a machine that continues alone after <c>recover</c>. They stay its defaults, so that clients find
/// the same ports and the same protection as before.
/// </summary>
internal static class FormerSettings
{
    /// <summary>Can be repeated. The caller syncs the data directory.</summary>
    /// <exception cref="IOException">The disk is full or broken.</exception>
    public static void Keep(string data, MachineIdentity identity)
    {
        var settings = SharedSettings.For(identity.Settings, identity.Address).ToDictionary();

        // In this form, `setting network` can change it again.
        if (settings.GetValueOrDefault("listen") == IPAddress.Any.ToString() && settings.Remove("listen")) NetworkChoice.Write(data, true);

        var (file, text) = (FileIn(data), ClusterJson.Write(settings, MachineJson.Default.DictionaryStringString) + "\n");
        File.Delete(file + ".new");
        NewFile.Write(file + ".new", text, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        File.Move(file + ".new", file, overwrite: true);
    }

    /// <summary>By their command-line names; null if the machine has never left a cluster.</summary>
    /// <exception cref="StartException">The file cannot be read.</exception>
    public static IReadOnlyDictionary<string, string>? Read(string data)
    {
        var file = FileIn(data);
        try
        {
            return File.Exists(file)
                ? JsonSerializer.Deserialize(File.ReadAllText(file), MachineJson.Default.DictionaryStringString)
                : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            throw new StartException($"{file} cannot be read: {error.Message}", error);
        }
    }

    private static string FileIn(string data) => Path.Combine(data, "defaults.json");
}
