using System.Text.Json;
using Gateway.Cluster;
using Gateway.Hosting;
using Gateway.Operations;
using Gateway.Settings;
using Gateway.Users;

namespace Gateway.Api.Resources;

/// <summary>Adds, replaces and changes shares.</summary>
internal static class ShareChanges
{
    public static SharingList<ShareOptions> List { get; } = new(SharesRecord.Key, ServedFolder.Share)
    {
        Configured = options => options.Smb.Shares,
        Read = value => SharingRecords.ReadShares(value, SharingRecords.Request),
        Write = SharingRecords.Write,
        WithDefaults = (shares, volumes) => [.. shares.Union(volumes.SelectMany(volume => SmbPresence.OptionsOf(shares, volume)))],
        IsNamed = (share, name) => share.IsNamed(name),
    };

    public static async Task<SharingChange<ShareOptions>> AddAsync(ApiCall call, ShareOptions share)
    {
        call.Subject ??= share.Name;
        return await ReviewAsync(call, await List.AddAsync(call, share.Name, Complete(call, share)));
    }

    public static Task ReplaceAsync(ApiCall call, ShareOptions share) =>
        List.ReplaceAsync(call, call["name"], Complete(call, share with { Name = call["name"] }));

    public static async Task<SharingChange<ShareOptions>> PatchAsync(ApiCall call)
    {
        var patch = new SharingPatch<ShareOptions>(await call.ReadAsync<JsonElement>());
        return await ReviewAsync(call, await List.ChangeAsync(call, call["name"], before =>
        {
            var share = patch.ApplyTo(before);
            if (!before.IsNamed(share.Name)) throw ApiException.Invalid("a share cannot be renamed; add another, and remove this one");
            if (share.Volume != before.Volume) SharingFolders.RequireVolume(call, share.Volume);
            return share with { Name = before.Name, Directory = share.Directory.Trim('/') };
        }));
    }

    private static ShareOptions Complete(ApiCall call, ShareOptions share) => share with
    {
        Name = ComposedLetters.Compose(share.Name),
        Volume = SharingFolders.VolumeOf(call, share.Volume),
        Directory = share.Directory.Trim('/'),
    };

    private static Task<SharingChange<ShareOptions>> ReviewAsync(ApiCall call, SharingEdit<ShareOptions> edit) => SharingFolders.WarnAsync(
        call,
        SharingReview.Of(edit.Before, edit.After, edit.All),
        new ServedFolder(ServedFolder.Share, edit.After.Name, edit.After.Volume, edit.After.Directory));
}
