using System.Net;

namespace Gateway.Settings;

/// <summary>Whether serving the network was enabled in the console. This applies only while <c>--listen</c> is not set.</summary>
internal static class NetworkChoice
{
    public static IPAddress Read(string data) => AddressOf(File.Exists(FileIn(data)));

    public static IPAddress AddressOf(bool servesNetwork) => servesNetwork ? IPAddress.Any : IPAddress.Loopback;

    public static void Write(string data, bool servesNetwork)
    {
        if (servesNetwork) File.WriteAllText(FileIn(data), "While this file exists, the default of --listen is 0.0.0.0.\n");
        else File.Delete(FileIn(data));
    }

    private static string FileIn(string data) => Path.Combine(data, "serves-network");
}
