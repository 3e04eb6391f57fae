using System.Globalization;
using Gateway.Administration.Operations.Claims;
using Gateway.Settings;

namespace Gateway.Kubernetes.Csi.Provisioning;

/// <summary>The parameters of a StorageClass.</summary>
/// <param name="Settings">With the default size, and without a source.</param>
internal sealed record ClassParameters(string Volume, ClaimSettings Settings)
{
    public static ClassParameters Parse(IReadOnlyDictionary<string, string> parameters)
    {
        RequireKnown(parameters, "volume", "server", "mode", "uid", "gid", "maxFiles", "onDelete");
        var (volume, files) = (Get("volume", GatewayOptions.FirstVolume), Get("maxFiles", "0"));
        if (VolumeName.Problem(volume) is { } problem) throw CsiErrors.Invalid(problem);
        if (!CountText.TryParse(files, out var maxFiles)) throw CsiErrors.Invalid($"maxFiles: {CountText.MistakeIn(files)}");

        var onDelete = Get("onDelete", "delete");
        if (onDelete is not ("delete" or "archive")) throw CsiErrors.Invalid($"onDelete must be delete or archive, not '{onDelete}'");

        var given = new ClaimSettings(
            SizeRange.DefaultBytes, maxFiles, Get("mode", ClaimSettings.DefaultMode), Id("uid"), Id("gid"), onDelete == "archive",
            parameters.GetValueOrDefault("server"));
        return new ClassParameters(volume, ClaimSettings.Of(given.ToTerms(), new(HardBytes: given.SizeBytes, HardFiles: maxFiles)));

        string Get(string name, string otherwise) => parameters.GetValueOrDefault(name, otherwise);

        uint Id(string name) => uint.TryParse(Get(name, "0"), NumberStyles.None, CultureInfo.InvariantCulture, out var id)
            ? id
            : throw CsiErrors.Invalid($"{name} must be a number, not '{parameters[name]}'");
    }

    /// <summary>Kubernetes adds parameters of its own, which are ignored.</summary>
    public static void RequireKnown(IReadOnlyDictionary<string, string> parameters, params string[] known)
    {
        var own = parameters.Keys.Where(one => !one.StartsWith("csi.storage.k8s.io/", StringComparison.Ordinal));
        if (own.Except(known).FirstOrDefault() is { } key)
            throw CsiErrors.Invalid($"unknown parameter '{key}'; known: {string.Join(", ", known.DefaultIfEmpty("none"))}");
    }

    /// <summary>True if the claim was created with these parameters.</summary>
    public bool Describe(ObjectId id, ClaimSettings claim) =>
        id.Volume == Volume && Settings == claim with { SizeBytes = Settings.SizeBytes, FromClaim = null, FromSnapshot = null };
}
