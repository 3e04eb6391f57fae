using Gateway.Cluster.Records;
using Gateway.Hosting;
using Gateway.Hosting.Serving;
using Gateway.Identity.Users;
using Gateway.Nfs.Exports;
using Gateway.Settings;

namespace Gateway.Administration.Operations.Sharing;

/// <summary>Adds, replaces, changes and removes the records of shares. Any gateway can do that.</summary>
internal sealed class ShareOperations(GatewayParts gateway)
{
    private readonly SharingList<ShareOptions> _list = new(gateway, SharesRecord.Key, ServedFolder.Share)
    {
        Configured = options => options.Smb.Shares,
        Read = value => SharingRecords.ReadShares(value, SharingRecords.Request),
        Write = SharingRecords.Write,
        WithDefaults = (shares, volumes) => [.. shares.Union(volumes.SelectMany(volume => SmbPresence.OptionsOf(shares, volume)))],
        IsNamed = (share, name) => share.IsNamed(name),
    };

    public Task<IReadOnlyList<ShareOptions>> ListAsync(CancellationToken cancellation) => _list.ListAsync(cancellation);

    /// <exception cref="OperationException">There is no such share.</exception>
    public async Task<ShareOptions> FindAsync(string name, CancellationToken cancellation) =>
        (await ListAsync(cancellation)).FirstOrDefault(share => share.IsNamed(name)) ?? throw OperationException.NotFound("share", name);

    /// <summary>Fails as <see cref="AddAsync"/> would, and changes nothing.</summary>
    public Task<SharingEdit<ShareOptions>> PreviewNewAsync(ShareOptions share, CancellationToken cancellation) =>
        _list.PreviewAsync(share.Name, _list.Adding(share.Name, share), cancellation);

    public async Task<SharingChange<ShareOptions>> AddAsync(ShareOptions share, CancellationToken cancellation) =>
        Review(await _list.EditAsync(share.Name, _list.Adding(share.Name, await CompleteAsync(share, cancellation)), cancellation));

    public async Task<ShareOptions> ReplaceAsync(ShareOptions share, CancellationToken cancellation)
    {
        var complete = await CompleteAsync(share, cancellation);
        return (await _list.EditAsync(share.Name, _ => complete, cancellation)).After;
    }

    /// <summary>Fails as <see cref="ChangeAsync"/> would, and changes nothing.</summary>
    public async Task<SharingChange<ShareOptions>> PreviewAsync(
        string name, Func<ShareOptions, ShareOptions> change, CancellationToken cancellation)
    {
        var edit = await _list.PreviewAsync(name, Changing(name, change), cancellation);
        if (edit.After.Volume != edit.Before!.Volume) await gateway.Volumes.RequireAsync(edit.After.Volume, cancellation);
        return Review(edit);
    }

    /// <param name="change">May be called several times.</param>
    public async Task<SharingChange<ShareOptions>> ChangeAsync(
        string name, Func<ShareOptions, ShareOptions> change, CancellationToken cancellation)
    {
        await PreviewAsync(name, change, cancellation);
        return Review(await _list.EditAsync(name, Changing(name, change), cancellation));
    }

    public Task RemoveAsync(string name, CancellationToken cancellation) => _list.RemoveAsync(name, cancellation);

    /// <inheritdoc cref="SharingList{T}.WaitUntilAsync"/>
    public Task WaitUntilServedAsync(string name, CancellationToken cancellation) =>
        _list.WaitUntilAsync(shares => shares.Any(share => share.IsNamed(name)), cancellation);

    private SharingChange<ShareOptions> Review(SharingEdit<ShareOptions> edit)
    {
        var change = SharingReview.Of(edit.Before, edit.After, edit.All);
        var obstacles = SharingReview.GuestObstacles(edit.Before, edit.After, gateway.Options.Smb);
        var exports = gateway.Options.NfsPort == 0 ? [] : ExportTable.WithDefaults(gateway.Options.Exports, [edit.After.Volume]);
        return change with { Warnings = [.. change.Warnings, .. obstacles, .. SharingReview.ExportsAbove(edit.After, exports)] };
    }

    private Func<ShareOptions?, ShareOptions> Changing(string name, Func<ShareOptions, ShareOptions> change) =>
        _list.Changing(name, before =>
        {
            var share = change(before);
            return before.IsNamed(share.Name)
                ? share with { Name = before.Name, Directory = share.Directory.Trim('/') }
                : throw OperationException.Invalid("a share cannot be renamed; add another, and remove this one");
        });

    private async Task<ShareOptions> CompleteAsync(ShareOptions share, CancellationToken cancellation)
    {
        var volume = share.Volume.Length == 0 ? GatewayOptions.FirstVolume : share.Volume;
        await gateway.Volumes.RequireAsync(volume, cancellation);
        return share with { Name = ComposedLetters.Compose(share.Name), Volume = volume, Directory = share.Directory.Trim('/') };
    }
}
