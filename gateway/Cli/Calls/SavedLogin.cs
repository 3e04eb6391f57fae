using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Gateway.Administration.Api;
using Gateway.Administration.Api.Client;
using Gateway.Administration.Api.Transport;
using Gateway.Cluster.Records;
using Gateway.Settings;

namespace Gateway.Cli.Calls;

/// <summary>The session that <c>nasgate login</c> saves.</summary>
/// <param name="Fingerprint">Of the gateway's key. Null if the system trusts its certificate.</param>
internal sealed record SavedLogin(string Address, string? Fingerprint, string? Token)
{
    public static string FileOf(Func<string, string?> environment) => environment("NASGATE_LOGIN") is { Length: > 0 } file
        ? Path.GetFullPath(file)
        : CommonSettings.FindInHome(Environment.SpecialFolder.ApplicationData, "nasgate/login.json");

    /// <summary>Null if no login is saved.</summary>
    public static SavedLogin? Read(string file)
    {
        try
        {
            return File.Exists(file) ? JsonSerializer.Deserialize<SavedLogin>(WrittenText.ReadFile(file), ApiJson.Strict) : null;
        }
        catch (Exception error) when (error is JsonException or InvalidDataException)
        {
            throw new StartException($"{file} is damaged: delete it, and run nasgate login", error);
        }
    }

    public void Write(string file)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.Delete(file);
        NewFile.Write(file, JsonSerializer.Serialize(this, ApiJson.Options), UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    /// <param name="refused">Gets the fingerprint of a key that is not trusted.</param>
    public ApiClient Open(Action<string>? refused = null)
    {
        var handler = new SocketsHttpHandler { AllowAutoRedirect = false, ConnectTimeout = TimeSpan.FromSeconds(30) };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, errors) =>
        {
            if (shown is not X509Certificate2 certificate) return false;

            var isTrusted = Fingerprint is null ? errors == SslPolicyErrors.None : ClusterKey.FingerprintOf(certificate) == Fingerprint;
            if (!isTrusted) refused?.Invoke(ClusterKey.FingerprintOf(certificate));
            return isTrusted;
        };
        return new ApiClient(
            new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan }, Address, () => Token, $"at {Address}",
            "does not have the trusted key");
    }

    // The generated method would print the token too.
    public override string ToString() => Address;
}
