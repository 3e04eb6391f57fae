namespace Gateway.Cluster.Backups;

/// <summary>Where a backup is on an S3 server, and the key for it.</summary>
/// <param name="Prefix">Empty, or ending with a slash.</param>
internal sealed record S3Place(string Bucket, string Prefix, Uri Endpoint, string Region, string KeyId, string Secret)
{
    /// <summary>The location as the user writes it. That of a record would print the secret.</summary>
    public override string ToString() => $"s3://{Bucket}/{Prefix.TrimEnd('/')}".TrimEnd('/');
}
