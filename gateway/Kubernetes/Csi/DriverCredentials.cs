using System.Text.Json;
using Gateway.Administration.Api;
using Gateway.Administration.Api.Access;
using Gateway.Administration.Api.Transport;
using Gateway.Cluster.Records;
using Gateway.Identity.Users;
using Gateway.Replication.Links;

namespace Gateway.Kubernetes.Csi;

/// <summary>What the controller has instead of the cluster's secret.</summary>
/// <param name="Token">Allows only the routes of claims. It does not expire, because nothing could renew it.</param>
/// <param name="Fingerprint">Of the TLS key that all gateways have, under whatever name they are reached.</param>
internal sealed record DriverCredentials(string Token, string Fingerprint)
{
    /// <summary>Needs no running gateway.</summary>
    public static DriverCredentials Issue(ClusterSecret secret, TimeProvider time)
    {
        var identity = new ApiIdentity(IdentityKind.Driver, "csi", Role.None)
        {
            Issued = time.GetUtcNow(),
            Expires = DateTimeOffset.MaxValue,
        };
        return new DriverCredentials(new TokenSeal(secret, time).Seal(identity), ClusterKey.FingerprintOf(secret));
    }

    /// <exception cref="StartException">The file is missing or has something else.</exception>
    public static DriverCredentials Read(string path)
    {
        try
        {
            return JsonSerializer.Deserialize<DriverCredentials>(File.ReadAllBytes(path), ApiJson.Strict) ?? throw new JsonException();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            var reason = error is JsonException ? "it was not written by nasgate csi credentials" : error.Message;
            throw new StartException($"cannot use the credentials in {path}: {reason}", error);
        }
    }

    /// <summary>Replaces earlier credentials, because an init container may run again, but no other file.</summary>
    /// <exception cref="StartException">The file cannot be written.</exception>
    public void Write(string path)
    {
        if (new FileInfo(path) is { Exists: true, Length: > 0 }) Read(path);
        try
        {
            File.Delete(path);
            NewFile.Write(path, JsonSerializer.Serialize(this, ApiJson.Options), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StartException($"cannot write {path}: {error.Message}", error);
        }
    }

    // The generated method would print the token too.
    public override string ToString() => Fingerprint;
}
