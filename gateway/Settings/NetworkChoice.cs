using System.Net;

namespace Gateway.Settings;

/// <summary>Whether serving the network was enabled in the console. This applies only while <c>--listen</c> is not set.</summary>
internal static class NetworkChoice
{
    /// <summary>Says how to serve the network. While the default export exists, that includes the choice of NFS clients.</summary>
    public static string Advise(GatewayOptions options) => (options.MayChooseNetwork, options.Exports.Any(one => one.IsDefault())) switch
    {
        (true, true) => $"run this, or name the NFS clients in place of off: {options.CommandOf("setting set network on --nfs off")}",
        (true, false) => $"run: {options.CommandOf("setting set network on")}",
        (false, true) => $"name the NFS clients with {options.CommandOf("setting set nfs ADDRESS,…")}, and restart with --listen 0.0.0.0",
        _ => "restart with --listen 0.0.0.0",
    };

    public static IPAddress Read(string data) => AddressOf(File.Exists(FileIn(data)));

    public static IPAddress AddressOf(bool servesNetwork) => servesNetwork ? IPAddress.Any : IPAddress.Loopback;

    public static void Write(string data, bool servesNetwork)
    {
        if (servesNetwork) File.WriteAllText(FileIn(data), "While this file exists, the default of --listen is 0.0.0.0.\n");
        else File.Delete(FileIn(data));
    }

    private static string FileIn(string data) => Path.Combine(data, "serves-network");
}
