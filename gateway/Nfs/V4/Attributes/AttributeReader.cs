using System.Globalization;
using Gateway.FileSystem;
using Gateway.Protocol.Nfs4;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.V4.Attributes;

/// <summary>Decodes the attributes that a client sets (RFC 8881 §18.30).</summary>
internal static class AttributeReader
{
    /// <summary>The years 1601 and 30828, which SMB can show too.</summary>
    private const long SecondsMin = -11_644_473_600;
    private const long SecondsMax = 910_692_730_085;

    public static Nfs4Bitmap Settable { get; } = Nfs4Bitmap.Of(
        Nfs4Attr.Size, Nfs4Attr.Mode, Nfs4Attr.Owner, Nfs4Attr.OwnerGroup, Nfs4Attr.TimeAccessSet, Nfs4Attr.TimeCreate,
        Nfs4Attr.TimeModifySet,
        Nfs4Attr.ModeUmask);

    public static Nfs4Status Read(in Nfs4Attributes attributes, uint minorVersion, out AttributeChanges changes)
    {
        (changes, var mask) = (default, attributes.Mask);
        if (!mask.Except(AttributeWriter.Supported(minorVersion)).IsEmpty) return Nfs4Status.AttributeNotSupported;
        if (!mask.Except(Settable).IsEmpty || mask.Has(Nfs4Attr.Mode) && mask.Has(Nfs4Attr.ModeUmask)) return Nfs4Status.Invalid;
        var (input, status) = (new XdrInput(attributes.Values), Nfs4Status.Ok);
        foreach (var attribute in mask) changes = Read(attribute, ref input, changes, ref status);
        return input.IsComplete ? status : Nfs4Status.BadXdr;
    }

    private static AttributeChanges Read(Nfs4Attr attribute, ref XdrInput input, in AttributeChanges changes, ref Nfs4Status status) =>
        attribute switch
        {
            Nfs4Attr.Size => changes with { Size = (long)ReadUpTo(input.ReadUInt64(), long.MaxValue, Nfs4Status.FileTooBig, ref status) },
            Nfs4Attr.Mode => changes with { Mode = ReadMode(ref input, Permissions.All, ref status) },
            Nfs4Attr.Owner => changes with { Uid = ReadId(ref input, ref status) },
            Nfs4Attr.OwnerGroup => changes with { Gid = ReadId(ref input, ref status) },
            Nfs4Attr.TimeAccessSet => changes with { AccessTime = ReadTimeChange(ref input, ref status) },
            Nfs4Attr.TimeCreate => changes with { BirthTime = ReadTime(ref input, ref status) },
            Nfs4Attr.TimeModifySet => changes with { ModifyTime = ReadTimeChange(ref input, ref status) },
            _ => changes with
            {
                Mode = ReadMode(ref input, Permissions.All, ref status),
                Umask = ReadMode(ref input, 0b111_111_111, ref status),
            },
        };

    private static ulong ReadUpTo(ulong value, ulong valueMax, Nfs4Status error, ref Nfs4Status status)
    {
        if (value > valueMax) status = error;
        return Math.Min(value, valueMax);
    }

    private static uint ReadMode(ref XdrInput input, uint bits, ref Nfs4Status status) =>
        (uint)ReadUpTo(input.ReadUInt32(), bits, Nfs4Status.Invalid, ref status);

    private static uint ReadId(ref XdrInput input, ref Nfs4Status status)
    {
        if (!uint.TryParse(input.ReadOpaque().Span, NumberStyles.None, CultureInfo.InvariantCulture, out var id))
            status = Nfs4Status.BadOwner;
        return id;
    }

    private static TimeChange ReadTimeChange(ref XdrInput input, ref Nfs4Status status) =>
        input.ReadBoolean() ? ReadTime(ref input, ref status) : TimeChange.ToServerTime;

    // A time outside of the range becomes the nearest one, as on local file systems.
    private static TimeChange ReadTime(ref XdrInput input, ref Nfs4Status status)
    {
        var time = Nfs4Time.Read(ref input);
        if (!time.IsValid) status = Nfs4Status.Invalid;
        var seconds = Math.Clamp(time.Seconds, SecondsMin, SecondsMax);
        return TimeChange.To(new Timestamp(seconds, seconds is SecondsMin or SecondsMax ? 0 : time.Nanoseconds));
    }
}
