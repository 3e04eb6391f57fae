using System.CommandLine;
using Gateway.Cli.Calls;
using Gateway.Cluster.Backups;
using Gateway.Settings;

namespace Gateway.Cli.Backups;

/// <summary>The location of a backup, and the options that a bucket needs.</summary>
internal sealed class PlaceOptions
{
    private readonly Option<string?> _endpoint = Verbs.Option<string?>("--endpoint", "the S3 server, unless it is Amazon's", "URL");
    private readonly Option<string?> _region = Verbs.Option<string?>("--region", "the region of the bucket", "NAME");

    private readonly Option<string?> _credentials =
        Verbs.Option<string?>("--credentials", "a file with the access key for the bucket, as ID:SECRET", "FILE");

    public Argument<string> Location { get; } = Verbs.Argument("LOCATION", "a directory, or s3://bucket/prefix");

    public Option[] Options => [_endpoint, _region, _credentials];

    /// <summary>A relative path is taken from the directory of the command.</summary>
    public BackupPlace Read(ParseResult parse)
    {
        var location = parse.GetRequiredValue(Location);
        if (location.Length == 0) throw new SettingException("LOCATION must not be empty");
        var isUrl = location.Contains("://", StringComparison.Ordinal);
        return ReadAccess(parse) with { Location = isUrl ? location : Path.GetFullPath(location) };
    }

    /// <summary>Without a location.</summary>
    public BackupPlace ReadAccess(ParseResult parse) => new(
        "", parse.GetValue(_endpoint), parse.GetValue(_region),
        parse.GetValue(_credentials) is { } file && CredentialsFile.Read(file, "ID:SECRET") is var key
            ? $"{key.User}:{key.Password}"
            : null);
}
