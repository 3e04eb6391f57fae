using Gateway.Protocol.Smb2;

namespace Gateway.Smb.Commands;

/// <summary>The AAPL create context, with which macOS queries the server's capabilities once per session.</summary>
internal static class AppleNegotiation
{
    /// <summary>Chooses a server's icon in the Finder.</summary>
    private const string Model = "MacSamba";

    /// <summary>
    /// From now on, the session's listings include what the Finder would otherwise query for each file. FLUSH reaches a majority of disks,
    /// which Time Machine requires of a backup volume.
    /// </summary>
    public static AppleAnswer? Answer(CreateCall call)
    {
        if (call.Contexts.Apple is not { } query || !call.Request.Tree.Share.IsApple)
            return null;
        call.Request.Session.IsApple = true;
        var server = AppleCapabilities.UnixBased | AppleCapabilities.CopyFile;
        if (call.Request.Tree.Share.HasAppleModes) server |= AppleCapabilities.NfsAccessControlEntries;
        var wantsServer = (query.Bitmap & AppleBitmap.ServerCapabilities) != 0;
        if (wantsServer && (query.Client & AppleCapabilities.ReadDirectoryAttributes) != 0)
        {
            server |= AppleCapabilities.ReadDirectoryAttributes;
            call.Request.Session.ReadsAppleAttributes = true;
        }

        return new AppleAnswer
        {
            Bitmap = query.Bitmap
                & (AppleBitmap.ServerCapabilities | AppleBitmap.VolumeCapabilities | AppleBitmap.ModelInfo),
            Server = server,
            Volume = call.Request.Tree.Share.IsTimeMachine ? AppleVolumeCapabilities.FullSync : AppleVolumeCapabilities.None,
            Model = Model,
        };
    }
}
