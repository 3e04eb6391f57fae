using System.Security.Cryptography;
using System.Text;
using Gateway.FileSystem.Claims;
using Gateway.Settings;

namespace Gateway.Kubernetes.Csi.Provisioning;

/// <summary>A claim, with the id <c>VOLUME/NAME</c>, or a snapshot, with the id <c>VOLUME@NAME</c>.</summary>
internal sealed record ObjectId(string Volume, string Name)
{
    private const int NameBytesMax = 128;
    private const int HashBytes = 20;

    public string VolumeId => $"{Volume}/{Name}";

    public string SnapshotId => $"{Volume}@{Name}";

    /// <summary>Null for an id that this driver cannot have given out.</summary>
    public static ObjectId? OfClaim(string id) => Parse(id, '/');

    /// <inheritdoc cref="OfClaim"/>
    public static ObjectId? OfSnapshot(string id) => Parse(id, '@');

    public static ObjectId RequireClaim(string id, string field) =>
        OfClaim(CsiErrors.Required(id, field)) ?? throw OperationException.NotFound("claim", id);

    /// <summary>A name of Kubernetes stays as it is. Any other becomes a hash, which an underscore sets apart from those.</summary>
    public static string NameFor(string wanted)
    {
        var bytes = Encoding.UTF8.GetBytes(CsiErrors.Required(wanted, "name"));
        if (bytes.Length > NameBytesMax || wanted.Any(one => char.IsControl(one) && one is not ('\t' or '\n' or '\r')))
            throw CsiErrors.Invalid($"a name can have at most {NameBytesMax} bytes, and no control characters");

        var isPlain = ClaimName.IsValid(wanted) && !wanted.Contains('_');
        return isPlain ? wanted : $"csi_{Convert.ToHexStringLower(SHA256.HashData(bytes), 0, HashBytes)}";
    }

    private static ObjectId? Parse(string id, char separator) =>
        id.Split(separator) is [var volume, var name] && VolumeName.Problem(volume) is null && ClaimName.IsValid(name)
            ? new ObjectId(volume, name)
            : null;
}
