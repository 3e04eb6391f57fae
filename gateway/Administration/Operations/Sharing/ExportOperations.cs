using Gateway.Cluster.Records;
using Gateway.Hosting;
using Gateway.Hosting.Serving;
using Gateway.Nfs.Exports;
using Gateway.Settings;

namespace Gateway.Administration.Operations.Sharing;

/// <summary>Adds, replaces, changes and removes exports. Any gateway can do that.</summary>
internal sealed class ExportOperations(GatewayParts gateway)
{
    private readonly ShareOperations _shares = new(gateway);

    private readonly SharingList<ExportOptions> _list = new(gateway, ExportsRecord.Key, ServedFolder.Export)
    {
        Configured = options => options.Exports,
        Read = value => SharingRecords.ReadExports(value, SharingRecords.Request),
        Write = SharingRecords.Write,
        WithDefaults = ExportTable.WithDefaults,
        IsNamed = (export, path) => export.IsAt(path),
    };

    public Task<IReadOnlyList<ExportOptions>> ListAsync(CancellationToken cancellation) => _list.ListAsync(cancellation);

    /// <summary>Fails as <see cref="AddAsync"/> would, and changes nothing.</summary>
    public Task PreviewNewAsync(ExportOptions export, CancellationToken cancellation) =>
        _list.PreviewAsync(export.Path, _list.Adding(export.Path, export), cancellation);

    public async Task<SharingChange<ExportOptions>> AddAsync(ExportOptions export, CancellationToken cancellation)
    {
        var (shares, complete) = (await _shares.ListAsync(cancellation), await CompleteAsync(export, cancellation));
        var change = Review(await _list.EditAsync(export.Path, _list.Adding(export.Path, complete), cancellation));
        return change with { Warnings = [.. change.Warnings, .. SharingReview.SharesAbove(change.Result, shares)] };
    }

    public async Task<ExportOptions> ReplaceAsync(ExportOptions export, CancellationToken cancellation)
    {
        var complete = await CompleteAsync(export, cancellation);
        return (await _list.EditAsync(export.Path, before => KeepProtection(before, complete), cancellation)).After;
    }

    /// <summary>Fails as <see cref="ChangeAsync"/> would, and changes nothing.</summary>
    public async Task<SharingChange<ExportOptions>> PreviewAsync(
        string path, Func<ExportOptions, ExportOptions> change, CancellationToken cancellation)
    {
        var edit = await _list.PreviewAsync(path, Changing(path, change), cancellation);
        if (edit.After.Volume != edit.Before!.Volume) await gateway.Volumes.RequireAsync(edit.After.Volume, cancellation);
        return Review(edit);
    }

    /// <param name="change">May be called several times.</param>
    public async Task<SharingChange<ExportOptions>> ChangeAsync(
        string path, Func<ExportOptions, ExportOptions> change, CancellationToken cancellation)
    {
        await PreviewAsync(path, change, cancellation);
        return Review(await _list.EditAsync(path, Changing(path, change), cancellation));
    }

    public Task RemoveAsync(string path, CancellationToken cancellation) => _list.RemoveAsync(path, cancellation);

    public async Task<NfsReport> ShowChoiceAsync(CancellationToken cancellation) => NfsReport.Of(await ListAsync(cancellation));

    /// <summary>Replaces the clients of the exports of all whole volumes.</summary>
    public async Task<NfsReport> ChooseAsync(NfsChoice choice, CancellationToken cancellation)
    {
        var clients = choice.ToClients();
        var all = await _list.ChangeAllAsync(one => NfsExposure.IsOfVolume(one) ? one with { Clients = clients } : one, cancellation);
        if (!all.Exists(NfsExposure.IsOfVolume) && choice.Clients.Count > 0)
            throw OperationException.Conflict("no volume is exported as a whole", "see nasgate export list and nasgate export set");

        // A caller may open the gateway to the network next.
        await _list.WaitUntilAsync(now => now.Where(NfsExposure.IsOfVolume).All(one => one.Clients.SequenceEqual(clients)), cancellation);
        return NfsReport.Of(all);
    }

    // A client from before these fields drops them when it reads an export and writes it back.
    private static ExportOptions KeepProtection(ExportOptions? before, ExportOptions export) =>
        (export with { Security = export.Security ?? before?.Security, Tls = export.Tls ?? before?.Tls }).WithoutDefaults();

    private static List<ExportClientOptions> ReadClients(ExportOptions export)
    {
        try
        {
            return [.. export.Clients.SelectMany(client => ExportClientText.Read(client ?? throw new ExportException("a client is null")))];
        }
        catch (ExportException error)
        {
            throw new SharingException(error.Message);
        }
    }

    private Func<ExportOptions?, ExportOptions> Changing(string path, Func<ExportOptions, ExportOptions> change) =>
        _list.Changing(path, before =>
        {
            var export = KeepProtection(before, change(before));
            if (!before.IsAt(export.Path))
                throw OperationException.Invalid("an export cannot be renamed; add another, and remove this one");
            return export with
            {
                Path = before.Path,
                Directory = export.Directory.Trim('/'),
                Clients = export.Clients.SequenceEqual(before.Clients) ? before.Clients : ReadClients(export),
            };
        });

    private async Task<ExportOptions> CompleteAsync(ExportOptions export, CancellationToken cancellation)
    {
        var volume = export.Volume.Length == 0 ? GatewayOptions.FirstVolume : export.Volume;
        await gateway.Volumes.RequireAsync(volume, cancellation);
        return export with { Volume = volume, Directory = export.Directory.Trim('/'), Clients = ReadClients(export) };
    }

    private SharingChange<ExportOptions> Review(SharingEdit<ExportOptions> edit)
    {
        var change = SharingReview.Of(edit.Before, edit.After, edit.All);
        return change with { Warnings = [.. change.Warnings, .. NfsExposure.ListMissing(gateway, edit.After)] };
    }
}
