using System.Text.RegularExpressions;
using Gateway.Cluster.Reports;
using Gateway.Replication.Backups;

namespace Gateway.Cluster.Backups;

/// <summary>Where a backup is, and how to reach it.</summary>
/// <param name="Location">An absolute path, or <c>s3://bucket/prefix</c>.</param>
/// <param name="Credentials"><c>ID:SECRET</c>. It is sealed in the control plane.</param>
internal sealed partial record BackupPlace(string Location, string? Endpoint = null, string? Region = null, string? Credentials = null)
{
    private const string Scheme = "s3://";
    private const string UsualRegion = "us-east-1";

    public static bool IsBucket(string location) => location.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase);

    public bool IsBucket() => IsBucket(Location);

    /// <summary>The caller disposes the target if it can be disposed.</summary>
    /// <exception cref="OperationException">A value is invalid.</exception>
    public IBackupTarget Open(TimeSpan? lockFor, TimeProvider time)
    {
        if (IsBucket()) return new S3Target(ToBucket(), lockFor, time);
        if (Location.Contains("://", StringComparison.Ordinal) || !Path.IsPathFullyQualified(Location) || Location.Contains('\0'))
            throw OperationException.Invalid("a location is the absolute path of a directory, or s3://bucket/prefix");
        return (Endpoint ?? Region ?? Credentials) is null && lockFor is null
            ? new DirectoryTarget(Location)
            : throw OperationException.Invalid("a directory takes no endpoint, region, credentials or lock");
    }

    public BackupPlace Seal(AdminSeal seal) => this with { Credentials = Credentials is null ? null : seal.SealSetting(Credentials) };

    public BackupPlace Unseal(AdminSeal seal) => this with { Credentials = Credentials is null ? null : seal.OpenSetting(Credentials) };

    // The generated method would print the credentials too.
    public override string ToString() => Location;

    // No part of the location is repeated in a message before it is known to hold no password.
    private S3Place ToBucket()
    {
        if (BucketForm().Match(Location) is not { Success: true } parts || Location.Split('/').Any(name => name is "." or ".."))
            throw OperationException.Invalid("a bucket is written s3://bucket/prefix, with letters, digits, dots, hyphens and underscores");
        if (Credentials?.Split(':', 2, StringSplitOptions.TrimEntries) is not [[_, ..] id, [_, ..] secret])
            throw OperationException.Invalid("a bucket needs credentials: --credentials FILE, with one line ID:SECRET");
        var region = Region ?? UsualRegion;
        if (!RegionForm().IsMatch(region)) throw OperationException.Invalid("a region has only letters, digits and hyphens");
        var prefix = parts.Groups["prefix"].Value.Trim('/');
        return new S3Place(parts.Groups["bucket"].Value, prefix.Length == 0 ? "" : $"{prefix}/", FindEndpoint(), region, id, secret);
    }

    // Without either, the credentials of another provider would be sent to Amazon.
    private Uri FindEndpoint()
    {
        if (Endpoint is null)
        {
            return Region is null
                ? throw OperationException.Invalid("a bucket needs --endpoint URL, or for Amazon S3 --region NAME")
                : new Uri($"https://s3.{Region}.amazonaws.com");
        }

        var text = Endpoint.Contains("://", StringComparison.Ordinal) ? Endpoint : $"https://{Endpoint}";
        return Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", UserInfo: "", PathAndQuery: "/" }
            ? url
            : throw OperationException.Invalid("an endpoint is a URL without a path, such as https://s3.example.com");
    }

    [GeneratedRegex(@"\A[sS]3://(?<bucket>[A-Za-z0-9][A-Za-z0-9._-]{1,62})(?<prefix>(/[A-Za-z0-9._-]{1,100}){0,8})/?\z")]
    private static partial Regex BucketForm();

    [GeneratedRegex(@"\A[A-Za-z0-9-]{1,64}\z")]
    private static partial Regex RegionForm();
}
