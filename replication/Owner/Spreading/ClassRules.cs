using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Spreading;

/// <summary>Applies the protection and the age of a <see cref="LayoutRequest"/> to the volume, or to one of its directories.</summary>
internal static class ClassRules
{
    /// <summary>Why a directory cannot get a class; null if it can, or if none is to.</summary>
    public static string? Check(VolumeLayout layout, LayoutRequest request) =>
        request.Directory is null || Find(layout, request) is not null ? null
        : layout.Classes.Count >= ContentClass.CountMax ? $"at most {ContentClass.CountMax} directories have a protection of their own"
        : layout.LastClass >= ContentClass.NumberMax
            ? $"{ContentClass.NumberMax} directories have had a protection of their own, which is the limit"
        : null;

    public static VolumeLayout Apply(VolumeLayout layout, LayoutRequest request)
    {
        layout = layout with { Classes = [.. layout.Classes.Where(own => !request.EndsClasses.Contains(own.Number))] };
        var before = Find(layout, request) ?? layout.ClassOf(0);
        var protection = request.Protection ?? before.Protection;
        var age = (long?)request.ColdAfter?.TotalSeconds ?? before.ColdAfterSeconds;
        if (request.Directory is not var (directory, generation)) return layout with { Protection = protection, ColdAfterSeconds = age };

        var number = before.Number == 0 ? (byte)(layout.LastClass + 1) : before.Number;
        return layout with
        {
            Classes = [.. layout.Classes.Where(own => own != before), new ContentClass(number, directory, generation, protection, age)],
            LastClass = Math.Max(number, layout.LastClass),
        };
    }

    private static ContentClass? Find(VolumeLayout layout, LayoutRequest request) =>
        layout.Classes.FirstOrDefault(own => (own.Directory, own.Generation) == request.Directory);
}
