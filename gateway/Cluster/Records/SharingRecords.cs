using System.CommandLine;
using Gateway.Nfs.Exports;
using Gateway.Replication.Control;
using Gateway.Settings;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Records;

/// <summary>The exports and shares that the control plane keeps for all gateways.</summary>
internal static class SharingRecords
{
    /// <summary>The source of a list that a caller is changing. Its errors need not say where it is.</summary>
    public const string Request = "the request";

    /// <summary>
    /// Returns the options with the exports and shares of the control plane, if it has any, instead of those of the configuration
    /// file.
    /// </summary>
    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    /// <exception cref="StartException">A record cannot be read, or its content is invalid.</exception>
    public static async Task<GatewayOptions> ApplyAsync(
        IControlPlane control, GatewayOptions options, ILogger logger, CancellationToken cancellation)
    {
        var kinds = new List<string>();
        if (await control.ReadAsync(ExportsRecord.Key, cancellation) is { } exports)
        {
            options = options with { Exports = ReadExports(exports) };
            kinds.Add(ExportsRecord.Key);
        }

        if (await control.ReadAsync(SharesRecord.Key, cancellation) is { } shares)
        {
            options = options with { Smb = options.Smb with { Shares = ReadShares(shares) } };
            kinds.Add(SharesRecord.Key);
        }

        if (kinds.Count > 0) Log.ServesWhatControlPlaneSays(logger, string.Join(", ", kinds));

        options = options with { StoppedVolumes = StoppedVolumes.Read(await control.ListAsync(StoppedVolumes.Prefix, cancellation)) };

        // The ACLs of shared files depend on it.
        return options with { SidAuthority = await SidAuthority.ReadAsync(control, cancellation) };
    }

    /// <exception cref="StartException">The record cannot be read, or its content is invalid.</exception>
    public static IReadOnlyList<ExportOptions> ReadExports(ControlValue value) => ReadExports(value, ClusterJson.ControlPlane);

    /// <inheritdoc cref="ReadExports(ControlValue)"/>
    /// <param name="source">Where the record is, for the message.</param>
    public static IReadOnlyList<ExportOptions> ReadExports(ControlValue value, string source)
    {
        var exports = ClusterJson.Read(ExportsRecord.Key, value, ClusterJson.TypeWithDefaults<ExportsRecord>(), source).Exports;
        try
        {
            if (exports.Any(export => export is null || export.Clients.Any(client => client is null)))
                throw new ExportException("an export or one of its clients is null");

            ExportTable.Check(exports, _ => true);
            return exports;
        }
        catch (ExportException error)
        {
            throw new StartException(Locate(error.Message, ExportsRecord.Key, source), error);
        }
    }

    /// <exception cref="StartException">The record cannot be read, or its content is invalid.</exception>
    public static IReadOnlyList<ShareOptions> ReadShares(ControlValue value) => ReadShares(value, ClusterJson.ControlPlane);

    /// <inheritdoc cref="ReadShares(ControlValue)"/>
    /// <param name="source">Where the record is, for the message.</param>
    public static IReadOnlyList<ShareOptions> ReadShares(ControlValue value, string source)
    {
        var shares = ClusterJson.Read(SharesRecord.Key, value, ClusterJson.TypeWithDefaults<SharesRecord>(), source).Shares;
        var problem = shares.Any(share => share is null || share.Hide.Any(pattern => pattern is null))
            ? "a share or one of its hidden names is null"
            : ShareSettings.Problem(shares);
        return problem is null ? shares : throw new StartException(Locate(problem, SharesRecord.Key, source));
    }

    /// <summary>Builds records from the exports and shares of a configuration file.</summary>
    /// <exception cref="SettingException">The file has neither exports nor shares, or they are invalid.</exception>
    public static IReadOnlyList<(string Key, string Json)> Read(SettingSources sources, ParseResult parse)
    {
        var records = new List<(string Key, string Json)>();
        if (SettingSection.Find(sources.File, ExportsRecord.Key) is not null)
        {
            var exports = ExportSettings.Read(sources.File, GatewayOptions.FirstVolume);
            records.Add((ExportsRecord.Key, Write(exports)));
        }

        if (SettingSection.Find(sources.File, SharesRecord.Key) is not null)
        {
            var shares = new SmbSettings().Read(parse, sources).Shares;
            records.Add((SharesRecord.Key, Write(shares)));
        }

        return records.Count > 0
            ? records
            : throw new SettingException("the file has neither \"exports\" nor \"shares\"");
    }

    /// <exception cref="OperationException">A gateway is too old to read one of the records.</exception>
    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    public static async Task RequireFormatsAsync(
        IControlPlane control, IReadOnlyList<(string Key, string Json)> records, CancellationToken cancellation)
    {
        var versions = await ProcessVersions.ReadAsync(control, cancellation);
        foreach (var (key, json) in records)
        {
            var before = await control.ReadAsync(key, cancellation);
            foreach (var need in RecordNeeds.OfChange(key, before?.Json, json)) versions.Require(need);
        }
    }

    /// <summary>
    /// Removes a deleted volume from the exports and shares. Keeps its entry if only default entries would be left. Otherwise all
    /// other volumes would get the default too, which may admit more clients.
    /// </summary>
    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    public static async Task ForgetAsync(IControlPlane control, string volume, ILogger logger, CancellationToken cancellation)
    {
        await ForgetAsync(ExportsRecord.Key, ReadExports, export => export.Volume, export => export.IsDefault(), Write);
        await ForgetAsync(SharesRecord.Key, ReadShares, share => share.Volume, share => share.IsDefault(), Write);

        async Task ForgetAsync<T>(
            string key, Func<ControlValue, IReadOnlyList<T>> read, Func<T, string> volumeOf, Func<T, bool> isDefault,
            Func<IReadOnlyList<T>, string> write)
        {
            while (await control.ReadAsync(key, cancellation) is { } value)
            {
                var said = ReadOrNone(value, read);
                var rest = said.Where(one => volumeOf(one) != volume).ToList();
                if (rest.Count == said.Count) return;
                if (rest.All(isDefault) && !said.All(isDefault))
                {
                    Log.StillNamed(logger, key, volume);
                    return;
                }

                // The last entry stays: it only says what a volume gets by default.
                if (rest.Count == 0) return;
                if (await control.CompareAndSetAsync(key, value.Version, write(rest), cancellation) is not null) return;
            }
        }
    }

    /// <exception cref="ControlPlaneException">The control plane is unreachable.</exception>
    public static async Task SetAsync(IControlPlane control, string key, string json, CancellationToken cancellation)
    {
        while (true)
        {
            var before = await control.ReadAsync(key, cancellation);
            if (await control.CompareAndSetAsync(key, before?.Version ?? 0, json, cancellation) is not null) return;
        }
    }

    public static string Write(IReadOnlyList<ExportOptions> exports) => ClusterJson.Write(
        new ExportsRecord { Exports = [.. exports.Select(export => export.WithoutDefaults())] }, ClusterJson.Default.ExportsRecord);

    public static string Write(IReadOnlyList<ShareOptions> shares) =>
        RecordNeeds.WithoutNewDefaults(ClusterJson.Write(new SharesRecord { Shares = shares }, ClusterJson.Default.SharesRecord));

    private static string Locate(string problem, string key, string source) =>
        source == Request ? problem : $"{key} in {source}: {problem}";

    // Ignores a record that cannot be read. The record's watcher logs the error.
    private static IReadOnlyList<T> ReadOrNone<T>(ControlValue value, Func<ControlValue, IReadOnlyList<T>> read)
    {
        try
        {
            return read(value);
        }
        catch (StartException)
        {
            return [];
        }
    }
}
